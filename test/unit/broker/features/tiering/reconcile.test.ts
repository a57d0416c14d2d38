// Metadata that has gone back in time meets a bucket that has not.

import { BucketError } from '@samsa/broker/features/tiering/bucket/bucket'
import { padded } from '@samsa/broker/features/tiering/log/formats'
import { expect, it } from 'vitest'
import { keptLocally, range, type Scene, scene, tiered } from '../../../../support/tiering/scene.ts'

/** Returns an image from when 4 of the 8 uploaded records were uploaded. */
async function uploadTwice(s: Scene) {
  await s.produce(4)
  await s.settle()
  const copy = s.metadata.image
  await s.produce(4)
  await s.world.until('all is uploaded', () => s.state.endOffset === 8)
  return copy
}

it.each([0, 1])('takes back the longest manifest, though a shorter one is %i later', (later) =>
  scene(tiered, async (s) => {
    const copy = await uploadTwice(s)
    const shorter = s.bucket.objects.get(s.bucket.keys('/manifest-')[0] ?? '') ?? Buffer.alloc(0)
    await s.settle()
    const key = s.state.manifest.replace(/\d{16}/, padded(s.state.sequence + later))
    s.bucket.objects.set(`${key}z`, shorter)
    s.metadata.recoverFrom(copy)
    await s.commit()
    await s.settle()
    expect(await s.offsets()).toEqual(range(0, 8))
  })(),
)

it(
  'takes back forgotten uploads that only a later leader lacks',
  scene(keptLocally, async (s) => {
    const copy = await uploadTwice(s)
    await s.restart(2, 'wipe')
    await s.commit()
    s.bucket.before = (request, key) =>
      request === 'put' && key.includes('/data-') && Promise.reject(new BucketError('denied'))
    s.metadata.recoverFrom(copy)
    await s.commit([])
    await s.settle()
    await s.elect(2)
    await s.settle()
    expect(await s.offsets()).toEqual(range(0, 8))
  }),
)

it(
  'does not take DeleteRecords during an upload for a gap',
  scene(tiered, async (s) => {
    await uploadTwice(s)
    await s.settle()
    await s.produce(4)
    const release = await s.hold('get', '/manifest-')
    await s.whole.deleteRecords(10)
    release()
    await s.settle()
    expect(s.leader.logger.messages('warn').join()).not.toContain('skip')
    expect(await s.offsets()).toEqual([10, 11])
  }),
)
