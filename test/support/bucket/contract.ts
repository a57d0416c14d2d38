// The tests that every store must pass, through the bucket's thread.

import { randomBytes } from 'node:crypto'
import { BucketError, keysOf } from '@samsa/broker/features/tiering/bucket/bucket'
import { BucketThread } from '@samsa/broker/features/tiering/bucket/bucket-thread'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { accessOf } from './access.ts'

/** Call it inside a `describe`. The configs must name an empty bucket. */
export function bucketContract(configs: () => Record<string, string>): void {
  let bucket: BucketThread
  beforeAll(() => {
    bucket = new BucketThread(accessOf(configs()), {})
  })
  afterAll(() => bucket.close())
  const putAll = (keys: readonly string[]) =>
    Promise.all(keys.map((key) => bucket.put(key, [Buffer.from(key)])))

  it.each([0, 10, 4_000_000])('returns parts of %i bytes joined, in tight memory', async (size) => {
    const parts = [randomBytes(size % 7), Buffer.alloc(0), randomBytes(size), randomBytes(size % 9)]
    const whole = Buffer.concat(parts)
    await bucket.put(`size/${size}`, parts)
    const found = await bucket.get(`size/${size}`)
    expect(found?.equals(whole)).toBe(true)
    expect(found?.buffer.byteLength).toBeLessThan(whole.length + 256)
  })

  it('has null for a missing key, also above and below an object', async () => {
    await putAll(['some/one'])
    for (const key of ['none', 'some', 'some/two', 'some/one/deeper']) {
      expect(await bucket.get(key)).toBeNull()
    }
  })

  it('serves calls at once, also writes of the same key', async () => {
    const keys = Array.from({ length: 16 }, (_, index) => `many/${index % 14}`)
    await putAll(keys)
    expect((await Promise.all(keys.map((key) => bucket.get(key)))).map(String)).toEqual(keys)
  })

  it('lists in the order of bytes, by any prefix and after any key', async () => {
    const keys = ['l/B', 'l/a-1', 'l/a-2/x', 'l/a/x', 'l/a/y/z', 'l/a0', 'l/a_', 'l/c', 'lm/a']
    await putAll(keys)
    for (const prefix of ['l', 'l/', 'l/a', 'l/a/', 'l/a0', 'l/none/']) {
      for (const after of ['', 'k', 'l/a', 'l/a-2/x', 'l/a/x', 'l/a0', 'm']) {
        const wanted = keys.filter((key) => key.startsWith(prefix) && key > after)
        const listing = await bucket.list(prefix, after)
        expect(listing, `${prefix} after ${after}`).toEqual({ keys: wanted, isLast: true })
      }
    }
    expect(await keysOf(bucket, '')).toEqual(expect.arrayContaining(keys))
  })

  it('removes exactly the given keys, whether they exist or not', async () => {
    await putAll(['r/a/1', 'r/a/2', 'r/b/1', 'r/c'])
    for (const keys of [['r/a/1', 'r/b/1', 'r/none/1'], ['r/c'], ['r/c'], []]) {
      await bucket.remove(keys)
    }
    expect(await keysOf(bucket, 'r/')).toEqual(['r/a/2'])
  })

  it('refuses keys of another form', async () => {
    for (const key of ['a/../b', '/a', 'a//b', 'a b']) {
      await expect(bucket.put(key, [])).rejects.toThrow(BucketError)
      await expect(bucket.get(key)).rejects.toThrow('not a valid key')
      await expect(bucket.remove([key])).rejects.toThrow('not a valid key')
      await expect(bucket.list(key, '')).rejects.toThrow('not a valid prefix')
    }
  })
}
