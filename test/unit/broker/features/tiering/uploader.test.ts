// What uploads put into the bucket, and what the status claims of it.

import { BucketError } from '@samsa/broker/features/tiering/bucket/bucket'
import { expect, it } from 'vitest'
import { keyed } from '../../../../support/disk/compacted-log.ts'
import { consume, inventory, tableOf } from '../../../../support/tiering/contents.ts'
import {
  compacted,
  keptLocally,
  range,
  type Scene,
  scene,
  tiered,
} from '../../../../support/tiering/scene.ts'

/** Raises the base offset of a batch in the last segment, which no checksum covers. */
function damage({ leader: { disk } }: Scene, position: number): void {
  const bytes = disk.inode(disk.files().findLast((path) => path.endsWith('.log')) ?? '').bytes()
  bytes.writeBigInt64BE(bytes.readBigInt64BE(position) + 1n, position)
}

it(
  'looks for damage behind a new gap, though an earlier gap was real',
  scene(keptLocally, async (s) => {
    const { leaderEpoch, leader } = s
    await leader.log.appendAsFollower(keyed([['k', 'v']], { baseOffset: 2, leaderEpoch })).written
    await s.commit()
    await s.settle()
    const position = leader.log.sizeBytes
    await s.produce(3)
    damage(s, position)
    await s.settle()
    expect(s.state.endOffset).toBe(3)
    expect(leader.damages).not.toEqual([])
  }),
)

it(
  'tells the age of the backup of a log that uploads in each round',
  scene(tiered, async (s) => {
    for (const _ of range(0, 40)) {
      await s.produce(1)
      await s.world.sleep(500)
    }
    await s.world.until(
      'an upload is new',
      () => s.state.committedOffset > s.metadata.image.backup.offset,
    )
    expect((await s.status())?.backedUpAtMs).toBeGreaterThan(s.world.nowMs() - s.config.backupLagMs)
  }),
)

it(
  'claims nothing after tiering was turned off and on between two rounds',
  scene(keptLocally, async (s) => {
    await s.produce(3)
    await s.settle()
    s.metadata.configure({ 'remote.storage.enable': false, 'remote.log.delete.on.disable': true })
    s.metadata.configure(keptLocally)
    await s.hold('put', '/data-')
    expect(await s.status()).toMatchObject({ completeAtMs: -1, backedUpAtMs: -1 })
  }),
)

it(
  'reports once, and without a break, that the store refuses writes',
  scene(tiered, async (s) => {
    s.bucket.before = (_, key) =>
      key.includes('/data-') && Promise.reject(new BucketError('denied'))
    await s.produce(3)
    await s.settle()
    expect(s.leader.logger.messages('warn')).toHaveLength(1)
    await s.hold('put', '/data-')
    expect((await s.status())?.problem).toContain('denied')
  }),
)

it(
  'claims no backup of a tiered log that lacks objects, until their records are deleted',
  scene(tiered, async (s) => {
    await s.produce(9)
    await s.settle()
    await s.bucket.remove(s.bucket.keys('/data-').slice(0, 1))
    await s.produce(1)
    await s.settle()
    expect(await s.status()).toMatchObject({
      backedUpAtMs: -1,
      problem: expect.stringContaining('lacks 1'),
    })
    await s.whole.deleteRecords(3)
    await s.settle()
    expect(await s.status()).toMatchObject({ backedUpAtMs: s.world.nowMs(), problem: null })
  }),
)

it.each(['data', 'page', 'manifest'])('writes a backup anew that lacks its %s object', (kind) =>
  scene(compacted, async (s) => {
    await s.produce(15)
    await s.settle()
    await s.bucket.remove(s.bucket.keys(`/${kind}-`).slice(0, 1))
    expect(inventory(s).missing).toHaveLength(1)
    await s.elect(2)
    await s.settle()
    expect(inventory(s)).toEqual({ orphans: [], missing: [] })
    expect(await s.status()).toMatchObject({ backedUpAtMs: s.world.nowMs(), problem: null })
  })(),
)

it(
  'keeps every key in a backup that is written while compaction goes on',
  scene(compacted, async (s) => {
    await s.produce(40)
    await s.write([['key', 'old']])
    await s.produce(1)
    const release = await s.hold('put', '/data-')
    await s.write([['key', 'new']])
    await s.produce(6)
    await s.leader.compact()
    release()
    await s.world.until('it is committed', () => s.state.manifest)
    await s.loseAllDisks()
    expect(tableOf(await consume(s.leader.log))).toContain('key=new')
  }),
)

it(
  'keeps no value in a backup whose tombstone was compacted before its upload',
  scene({ ...compacted, 'delete.retention.ms': 1000 }, async (s) => {
    await s.write([['key', 'old']])
    await s.produce(1)
    await s.settle()
    s.bucket.isDown = true
    await s.write([['key', null]])
    for (const _ of range(0, 2)) {
      await s.produce(6)
      await s.leader.compact()
      await s.world.sleep(2000)
    }
    s.bucket.isDown = false
    await s.settle()
    await s.loseAllDisks()
    expect(await s.offsets()).toEqual([1, ...range(3, 15)])
  }),
)

it(
  'lets the backup of a leader age while that may have been replaced',
  scene(tiered, async (s) => {
    await s.produce(3)
    await s.settle()
    s.leader.inContact = false
    const cutOffMs = s.world.nowMs()
    await s.world.sleep(s.config.backupLagMs)
    expect((await s.status())?.backedUpAtMs).toBeLessThanOrEqual(cutOffMs)
    expect((await s.status())?.problem).toContain('no contact')
    s.leader.inContact = true
    expect((await s.status())?.backedUpAtMs).toBeGreaterThan(cutOffMs)
  }),
)
