// The bucket's thread with a folder as its store.

import * as fs from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Worker } from 'node:worker_threads'
import { type Bucket, keysOf } from '@samsa/broker/features/tiering/bucket/bucket'
import { afterAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { testBucket, testFolder } from '../../../../../support/bucket/access.ts'
import { bucketContract } from '../../../../../support/bucket/contract.ts'
import { keyFile } from '../../../../../support/disk/encryption.ts'

const bucketIn = (folder = testFolder()) => testBucket({ 'samsa.bucket': folder })

describe.each(['plain', 'encrypted'])('a folder with %s objects', (kind) => {
  let folder = ''
  afterAll(() => fs.rmSync(folder, { recursive: true }))
  bucketContract(() => {
    folder = fs.mkdtempSync(join(tmpdir(), 'samsa-bucket-'))
    const keys = kind === 'plain' ? '' : join(folder, 'keys.txt')
    if (keys !== '') fs.writeFileSync(keys, keyFile('one'))
    return { 'samsa.bucket': folder, 'samsa.bucket.encryption.key.file': keys }
  })
})

describe('a folder', () => {
  it('fails every call while its root is missing, and does not create it', async () => {
    const root = join(testFolder(), 'volume')
    const bucket = bucketIn(root)
    const calls = [
      bucket.put('a/b', []),
      bucket.get('a'),
      bucket.list('', ''),
      bucket.remove(['a']),
    ]
    await Promise.all(calls.map((call) => expect(call).rejects.toThrow('mount its volume')))
    fs.mkdirSync(root)
    expect(await bucket.get('a')).toBeNull()
  })

  it('lists in pages, without foreign files', async () => {
    const root = testFolder()
    const keys = Array.from({ length: 1002 }, (_, index) => `a/${1000 + index}`)
    fs.mkdirSync(join(root, 'a'))
    for (const key of [...keys, 'a/.nfs01']) fs.writeFileSync(join(root, key), '')
    const bucket = bucketIn(root)
    expect((await bucket.list('', '')).isLast).toBe(false)
    expect(await keysOf(bucket, '')).toEqual(keys)
  })

  it('removes empty folders beside a writer that needs them', async () => {
    const root = testFolder()
    const churn = async (bucket: Bucket, key: string) => {
      for (let round = 0; round < 30; round++) {
        await bucket.put(key, [])
        expect(await bucket.get(key)).not.toBeNull()
        await bucket.remove([key])
      }
    }
    await Promise.all([churn(bucketIn(root), 'a/b/c/1'), churn(bucketIn(root), 'a/b/c/2')])
    expect(fs.readdirSync(root)).toEqual([])
  }, 120_000)

  it('removes the temporary files of crashes and failures, and not of running uploads', async () => {
    const root = testFolder()
    const old = ['.samsa-upload-old', 'a']
    for (const name of [...old, '.samsa-upload-new']) fs.writeFileSync(join(root, name), '')
    for (const name of old) fs.utimesSync(join(root, name), 1, 1)
    await expect(bucketIn(root).put('a/b', [])).rejects.toThrow('ENOTDIR')
    expect(fs.readdirSync(root).sort()).toEqual(['.samsa-upload-new', 'a'])
  })
})

describe('the thread', () => {
  it('takes the memory of large parts only, and refuses a part that it has taken', async () => {
    const bucket = bucketIn()
    const large = () => Buffer.alloc(1_000_000)
    const parts = [large(), large().subarray(100), large().subarray(500_000), Buffer.alloc(9)]
    await bucket.put('a', parts)
    expect(parts.map(({ length }) => length)).toEqual([0, 0, 500_000, 9])
    await expect(bucket.put('b', parts)).rejects.toThrow('already moved')
  })

  it('rejects pending and later calls when it is closed', async () => {
    const bucket = bucketIn()
    await Promise.all([expect(bucket.get('a')).rejects.toThrow('closed'), bucket.close()])
    await expect(bucket.get('a')).rejects.toThrow('closed')
  })

  it('fails its calls when it dies, and starts again', async () => {
    const bucket = bucketIn()
    const post = vi.spyOn(Worker.prototype, 'postMessage').mockReturnValueOnce()
    onTestFinished(() => post.mockRestore())
    await Promise.all([
      expect(bucket.get('a')).rejects.toThrow('broke off'),
      (post.mock.contexts[0] as Worker).terminate(),
    ])
    expect(await bucket.get('a')).toBeNull()
  })

  it('fails calls while it is silent for too long, until it answers', async () => {
    const bucket = bucketIn()
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
    const first = bucket.get('a')
    vi.advanceTimersByTime(60_000).useRealTimers()
    const calls = [first, bucket.get('b')]
    await Promise.all(calls.map((call) => expect(call).rejects.toThrow('does not answer')))
    await expect.poll(() => bucket.get('a'), { timeout: 25_000 }).toBeNull()
  })
})
