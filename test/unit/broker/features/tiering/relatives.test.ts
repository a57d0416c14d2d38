// Which objects a cluster deletes in a bucket that it shares, and what a new one begins with.

import { BucketError } from '@samsa/broker/features/tiering/bucket/bucket'
import { usesBucket } from '@samsa/controller/bucket/state'
import { describe, expect, it } from 'vitest'
import { inventory } from '../../../../support/tiering/contents.ts'
import { silenceMs } from '../../../../support/tiering/model-broker.ts'
import { Scene, scene, tiered } from '../../../../support/tiering/scene.ts'
import { MemoryBucket } from '../../../../support/tiering/world.ts'

type Config = Partial<Scene['config']>
const latest = { restoreFrom: 'latest' }

/** Leaves some records in the bucket. */
async function filled(s: Scene): Promise<Scene> {
  await s.produce(6)
  await s.world.sleep(4000)
  return s
}

async function beside({ world, bucket }: Scene, config: Config, clusterId?: string) {
  const place = { world, bucket, ...(clusterId && { clusterId }) }
  return filled(await (await Scene.begun(place, config)).serve())
}

async function lost(s: Scene): Promise<Scene> {
  ;(await filled(s)).stop()
  return s
}

const originOf = async ({ world, bucket }: Scene, config: Config) =>
  (await Scene.begun({ world, bucket }, config)).metadata.image.backup.formerClusters[0] ?? null

const dataOf = (s: Scene) => s.bucket.keys(`${s.name}/${s.state.folder}/data-`)
const notesOf = async (s: Scene) => (await s.broker(1).tiering.report([])).notes?.join()

async function trim(s: Scene): Promise<void> {
  await s.whole.deleteRecords(s.leader.log.highWatermark)
  await s.settle()
}

/** Gives the backups the keys that release 0.3.0 wrote. */
function asReleased({ bucket: { objects } }: Scene): void {
  for (const [key, content] of new Map(objects)) {
    objects.delete(key)
    objects.set(key.replace(/-line-\w+$/, ''), content)
  }
}

describe('a new cluster', () => {
  it.each([false, true])('restores the newest of a line (keys of 0.3.0: %s)', (isReleased) =>
    scene(tiered, async (a) => {
      const b = await lost(await beside(await lost(a), latest))
      const c = await lost(await beside(a, latest))
      if (isReleased) asReleased(a)
      expect(await originOf(a, latest)).toBe(c.name)
      const back = { restoreFrom: a.name }
      await expect(originOf(a, back)).rejects.toThrow(`add ${b.name},${c.name} to samsa.restore.ig`)
      await expect(originOf(a, { ...back, ignoredClusters: [b.name] })).rejects.toThrow(c.name)
      expect(await originOf(a, { ...back, ignoredClusters: [b.name, c.name] })).toBe(a.name)
    })(),
  )

  it(
    'does not guess between a trial and the cluster that went on',
    scene(tiered, async (live) => {
      const trial = await lost(await beside(await filled(live), latest))
      await lost(live)
      await expect(originOf(live, latest)).rejects.toThrow('one of these clusters')
      expect(await originOf(live, { restoreFrom: live.name })).toBe(live.name)
      expect(await originOf(live, { ...latest, ignoredClusters: [trial.name] })).toBe(live.name)
    }),
  )

  it(
    'passes over no backup that it cannot read, unless it is told to',
    scene(tiered, async (a) => {
      const b = await lost(await beside(await lost(a), latest))
      for (const key of a.bucket.keys(`backups/${b.name}/`)) a.bucket.objects.set(key, Buffer.of(1))
      for (const restoreFrom of ['latest', a.name]) {
        await expect(originOf(a, { restoreFrom })).rejects.toThrow(`${b.name} may have the newest`)
        expect(await originOf(a, { restoreFrom, ignoredClusters: [b.name] })).toBe(a.name)
      }
    }),
  )

  it(
    'begins empty beside backups only by a word that names them, if it is meant for an empty bucket',
    scene(tiered, async (a) => {
      await lost(a)
      const strict = { isNewIfEmpty: true }
      expect(await originOf(a, {})).toBeNull()
      await expect(originOf(a, strict)).rejects.toThrow(`add ${a.name} to`)
      const always = { ...strict, ...latest, ignoredClusters: [a.name] }
      const b = await lost(await beside(a, always))
      expect(b.metadata.image.backup.formerClusters).toEqual([])
      expect(await originOf(a, always)).toBe(b.name)
      a.bucket.isDown = true
      await expect(originOf(a, always)).rejects.toThrow('the store is down')
    }),
  )
})

describe('a cluster with the id of another', () => {
  it(
    'leaves that backup whole if it has started while the store was down',
    scene(tiered, async (a) => {
      const { world, bucket, name: clusterId } = await lost(a)
      const before = bucket.keys()
      bucket.isDown = true
      const empty = await Scene.begun({ world, bucket, clusterId })
      bucket.isDown = false
      await filled(await empty.serve())
      expect(bucket.keys(`${clusterId}/`)).toEqual(before)
      expect(await notesOf(empty)).toContain(`samsa.restore.from=${clusterId}`)
      expect(usesBucket(empty.metadata.image)).toBe(true)
    }),
  )

  it.each([false, true])('writes nothing when it is moved there (from 0.3.0: %s)', (isReleased) =>
    scene(tiered, async (a) => {
      const { world, bucket, name: clusterId } = await lost(a)
      const own = new MemoryBucket(world)
      const moved = await lost(await (await Scene.begun({ world, bucket: own, clusterId })).serve())
      const { image } = moved.metadata
      const unnamed = { ...image.backup, token: '', name: '' }
      if (isReleased) moved.metadata.image = { ...image, backup: unnamed }
      Object.assign(own, { objects: new Map(bucket.objects) })
      await moved.restart(1, 'process', () => moved.metadata.elect(1))
      await filled(moved)
      await expect(moved.leader.tiering.rounds.claim()).rejects.toThrow('another cluster')
      expect(moved.leader.tiering.problem).toContain(`samsa.restore.from=${clusterId}`)
      expect(own.objects).toEqual(bucket.objects)
    })(),
  )

  it(
    'is not taken for a cluster of 0.3.0, which keeps its id',
    scene(tiered, async (s) => {
      const { image } = (await lost(s)).metadata
      s.metadata.image = { ...image, backup: { ...image.backup, token: '', name: '' } }
      asReleased(s)
      await s.restart(1, 'process', () => s.metadata.elect(1))
      await s.restart(2, 'process')
      await filled(s)
      expect([s.name, s.state.endOffset]).toEqual([image.clusterId, 12])
      expect(s.leader.tiering.problem).toBeNull()
    }),
  )
})

describe('objects that another cluster needs', () => {
  it(
    'stay although a trial retires every cluster, as long as those write backups',
    scene(tiered, async (first) => {
      await lost(first)
      const live = await beside(first, { ...latest, retiredClusters: [first.name] })
      const trial = await beside(first, { ...latest, retiredClusters: [first.name, live.name] })
      await trim(trial)
      await first.world.sleep(silenceMs)
      expect(first.bucket.keys(`backups/${first.name}/`)).toEqual([])
      expect(await live.offsets()).toHaveLength(12)
      expect(await notesOf(trial)).toContain(`${live.name} is retired, but wrote a backup`)
      await trim(live)
      expect(dataOf(first)).toEqual([])
    }),
  )

  it.each(['trims', 'deletes'])(
    'stay when their owner %s the topic, until the heir is retired',
    (what) =>
      scene(tiered, async (old) => {
        const descendant = await beside(await filled(old), latest)
        const data = `${old.name}/${old.state.folder}/data-`
        old.config.deletedTopicMs = 0
        if (what === 'deletes') old.metadata.deleteTopic()
        await (what === 'trims' ? trim(old) : old.settle())
        expect(inventory(descendant).missing).toEqual([])
        expect(await notesOf(old)).toContain(`cluster ${descendant.name} has restored`)
        descendant.stop()
        const slow = { intervalMs: 200_000, backupLagMs: 2_000_000 }
        old.config = { ...old.config, ...slow, retiredClusters: [descendant.name] }
        await old.world.sleep(2_500_000)
        expect([old.bucket.keys(data), old.metadata.image.restorableTopics.size]).toEqual([[], 0])
      })(),
  )

  it(
    'stay while the backup of an heir cannot be read, but not for that of a stranger',
    scene(tiered, async (s) => {
      const descendant = await lost(await beside(await filled(s), latest))
      const stranger = await lost(await beside(s, {}))
      const hide = ({ name }: Scene) => {
        s.bucket.before = (request, key) =>
          request === 'get' &&
          key.includes(`backups/${name}/`) &&
          Promise.reject(new BucketError('no key'))
      }
      hide(descendant)
      await s.restart(1, 'process', () => s.metadata.elect(1))
      await s.commit()
      const before = dataOf(s)
      await trim(s)
      expect(dataOf(s)).toEqual(before)
      await s.bucket.remove(s.bucket.keys(`backups/${descendant.name}/`))
      asReleased(s)
      hide(stranger)
      await s.restart(1, 'process', () => s.metadata.elect(1))
      await s.commit()
      await s.settle()
      expect(dataOf(s)).toEqual([])
    }),
  )
})
