// The envelope of objects: damage, versions, and keys that are missing, wrong or new.

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { BucketError } from '@samsa/broker/features/tiering/bucket/bucket'
import { Envelope } from '@samsa/broker/features/tiering/bucket/envelope'
import { describe, expect, it } from 'vitest'
import { testFolder } from '../../../../../support/bucket/access.ts'
import { keyFile } from '../../../../../support/disk/encryption.ts'

const content = Buffer.from('the records')
const plain = () => new Envelope(null)
const sealedBy = async (envelope: Envelope) => Buffer.concat(await envelope.seal('a/b', [content]))

function encrypting(keys = keyFile('one'), path = join(testFolder(), 'keys')): Envelope {
  writeFileSync(path, keys)
  return new Envelope(path)
}

describe.each([
  ['plain', plain],
  ['encrypted', encrypting],
])('an object that is %s', (_, make) => {
  it('is refused with any byte changed, cut anywhere, or under another key', async () => {
    const envelope = make()
    const sealed = await sealedBy(envelope)
    expect(await envelope.open('a/b', sealed)).toEqual(content)
    await expect(envelope.open('a/c', sealed)).rejects.toThrow('a/c is damaged')
    for (const [at, byte] of sealed.entries()) {
      const changed = Buffer.from(sealed).fill(byte ^ 1, at, at + 1)
      await expect(envelope.open('a/b', changed)).rejects.toThrow('is damaged')
      await expect(envelope.open('a/b', sealed.subarray(0, at))).rejects.toThrow(BucketError)
    }
  })

  it('asks for an upgrade if its version is newer', async () => {
    const sealed = (await sealedBy(make())).fill(2, 8, 9)
    await expect(make().open('a/b', sealed)).rejects.toThrow('upgrade Samsa')
  })
})

describe('encryption', () => {
  it('hides the content, differently each time', async () => {
    const envelope = encrypting()
    const [one, two] = [await sealedBy(envelope), await sealedBy(envelope)]
    expect(one.includes(content)).toBe(false)
    expect(one.includes(two.subarray(-content.length))).toBe(false)
  })

  it('takes a new key without a restart, and still reads older and plain objects', async () => {
    const path = join(testFolder(), 'keys')
    const envelope = encrypting(keyFile('one'), path)
    const older = [await sealedBy(plain()), await sealedBy(envelope)]
    const restarted = encrypting(keyFile('two', 'one'), path)
    expect(await encrypting(keyFile('two')).open('a/b', await sealedBy(envelope))).toEqual(content)
    for (const sealed of older) expect(await restarted.open('a/b', sealed)).toEqual(content)
  })

  it('names the key that is missing or wrong', async () => {
    const sealed = await sealedBy(encrypting())
    const open = (envelope: Envelope) => expect(envelope.open('a/b', sealed)).rejects
    await open(plain()).toThrow('"one": set samsa.bucket.encryption.key.file')
    await open(encrypting(keyFile('two'))).toThrow('"one": add that key')
    await open(encrypting(keyFile('two').replace('two', 'one'))).toThrow('another of that id')
  })

  it('writes nothing until the key file is usable', async () => {
    const path = join(testFolder(), 'keys')
    const envelope = encrypting('nonsense', path)
    await expect(sealedBy(envelope)).rejects.toThrow('key.file cannot be used: line 1')
    writeFileSync(path, keyFile('one'))
    expect(await encrypting().open('a/b', await sealedBy(envelope))).toEqual(content)
  })
})
