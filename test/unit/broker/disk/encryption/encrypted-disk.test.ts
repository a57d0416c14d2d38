// Encrypted segments on disk: confidentiality, tamper detection, and which key opens which file.

import type { Disk } from '@samsa/broker/disk/disk'
import { EncryptedDisk, KeyMissingError } from '@samsa/broker/disk/encryption/encrypted-disk'
import { fileHeaderBytes } from '@samsa/broker/disk/encryption/file-header'
import { MasterKeys } from '@samsa/broker/disk/encryption/master-keys'
import { describe, expect, it } from 'vitest'
import { encrypted, keyFile, keysOf } from '../../../../support/disk/encryption.ts'
import { MemoryDisk } from '../../../../support/disk/memory-disk.ts'

const path = '/00000000000000000000.log'
const secret = 'what nobody else may read. '

async function append(disk: Disk, text: string, file = path): Promise<void> {
  const size = (await disk.status(file))?.sizeBytes ?? 0
  const opened = await disk.open(file, 'create')
  await opened.write([Buffer.from(text)], size)
  await opened.close()
}

async function contentOf(disk: Disk, file = path): Promise<string> {
  const opened = await disk.open(file, 'read')
  const buffer = Buffer.alloc(1000)
  const count = await opened.read(buffer, 0, buffer.length, 0)
  await opened.close()
  return buffer.toString('latin1', 0, count)
}

describe('data on disk', () => {
  it('is encrypted for segments and plain for everything else', async () => {
    const below = new MemoryDisk()
    const disk = await encrypted(below)
    for (const file of [path, `${path}.cleaned`, '/0.index']) await append(disk, secret, file)
    expect(below.inode(path).bytes().includes('nobody')).toBe(false)
    expect(below.inode(`${path}.cleaned`).bytes().includes('nobody')).toBe(false)
    expect(below.inode('/0.index').bytes().toString()).toBe(secret)
  })

  it('has a different ciphertext each time the same bytes are written', async () => {
    const below = new MemoryDisk()
    const disk = await encrypted(below)
    const seen = new Set<string>()
    const file = await disk.open(path, 'create')
    for (let round = 0; round < 50; round++) {
      await file.write([Buffer.from(secret)], 0)
      seen.add(below.inode(path).bytes().toString('latin1', fileHeaderBytes))
      await file.truncate(0)
    }
    expect(seen.size).toBe(50)
  })
})

describe('modified bytes', () => {
  it('are detected after a bit flip, and never decrypted to wrong data', async () => {
    const below = new MemoryDisk()
    const disk = await encrypted(below)
    for (const text of ['first. ', 'second. ', 'third. ']) await append(disk, text + secret)
    const whole = await contentOf(disk)
    const { content, sizeBytes } = below.inode(path)
    for (let bit = 0; bit < sizeBytes * 8; bit += 7) {
      const flip = () =>
        content.writeUInt8(content.readUInt8(bit >> 3) ^ (1 << (bit & 7)), bit >> 3)
      flip()
      const found = await contentOf(disk).catch((error: Error) => error)
      flip()
      if (found instanceof Error) continue
      expect(found, `bit ${bit}`).not.toBe(whole)
      // A flip in the first 64 bits makes the file read as unencrypted: its content is garbage.
      if (bit < 64) continue
      for (let at = 0; at < found.length; at++) {
        if (found[at] !== '\0') expect(found[at], `bit ${bit}, byte ${at}`).toBe(whole[at])
      }
    }
  })

  it('are detected when valid frames are moved or copied from another file', async () => {
    const below = new MemoryDisk()
    const disk = await encrypted(below)
    for (const text of ['AAAA', 'BBBB', 'CCCC']) await append(disk, text)
    const stored = below.inode(path)
    const frameBytes = (stored.sizeBytes - fileHeaderBytes) / 3
    const frame = (index: number) => fileHeaderBytes + index * frameBytes
    const before = Buffer.from(stored.bytes())
    stored.write(before.subarray(frame(0), frame(1)), frame(1))
    expect(await contentOf(disk)).toBe('AAAA\0\0\0\0CCCC')
    stored.write(before.subarray(frame(1), frame(2)), frame(0))
    stored.write(before.subarray(frame(0), frame(1)), frame(1))
    expect(await contentOf(disk)).toBe('\0\0\0\0BBBBCCCC')
    await append(disk, 'XXXXYYYYZZZZ', '/1.log')
    const other = below.inode('/1.log')
    stored.write(before, 0)
    stored.write(other.bytes().subarray(fileHeaderBytes, frame(1)), frame(0))
    expect(await contentOf(disk)).not.toContain('X')
  })
})

describe('keys', () => {
  it('are taken from the key file for each new segment; old segments keep theirs', async () => {
    const below = new MemoryDisk()
    let content = keyFile('old')
    const readFile = async () => Buffer.from(content)
    const keys = await MasterKeys.open({ readFile }, '/keys', (error) => {
      throw error
    })
    const disk = new EncryptedDisk(below, { keys, isOn: true })
    await append(disk, secret, '/1.log')
    content = keyFile('new', 'old')
    await append(disk, secret, '/1.log')
    await append(disk, secret, '/2.log')
    const withNew = new EncryptedDisk(below, { keys: await keysOf('new'), isOn: true })
    expect(await contentOf(withNew, '/2.log')).toBe(secret)
    await expect(contentOf(withNew, '/1.log')).rejects.toThrow(
      '/1.log is encrypted by the key "old", which /keys does not have: put it back there',
    )
  })

  it('are chosen at the first write, also of a segment that has long been open', async () => {
    const below = new MemoryDisk()
    below.writesNow = true
    let content = keyFile('old')
    const readFile = async () => Buffer.from(content)
    const keys = await MasterKeys.open({ readFile }, '/keys', (error) => {
      throw error
    })
    const file = await new EncryptedDisk(below, { keys, isOn: true }).open(path, 'create')
    content = keyFile('new')
    const buffers = [Buffer.from(secret)]
    if (!file.writeNow(buffers, 0)) await file.write(buffers, 0)
    const read = Buffer.alloc(secret.length)
    await file.read(read, 0, read.length, 0)
    expect(String(read)).toBe(secret)
    const withNew = new EncryptedDisk(below, { keys: await keysOf('new'), isOn: true })
    expect(await contentOf(withNew)).toBe(secret)
  })

  it('that are missing, or replaced under the same name, fail the open', async () => {
    const below = new MemoryDisk()
    await append(await encrypted(below, 'a'), secret)
    const without = new EncryptedDisk(below, { keys: null, isOn: false })
    await expect(without.open(path, 'update')).rejects.toThrow(KeyMissingError)
    await expect(without.status(path)).rejects.toThrow('samsa.log.encryption.key.file')
    const readFile = async () => Buffer.from(keyFile('b').replace('b =', 'a ='))
    const keys = await MasterKeys.open({ readFile }, '/keys', () => undefined)
    const withAnother = new EncryptedDisk(below, { keys, isOn: true })
    await expect(withAnother.open(path, 'update')).rejects.toThrow('has another one of that name')
    expect(below.openFiles).toBe(0)
  })

  it('stay in use while the key file is invalid, which is reported once', async () => {
    const troubles: string[] = []
    let content = keyFile('a')
    const readFile = async () => Buffer.from(content)
    const keys = await MasterKeys.open({ readFile }, '/keys', ({ message }) => {
      troubles.push(message)
    })
    content = ''
    expect((await keys.newest()).id).toBe('a')
    expect((await keys.newest()).id).toBe('a')
    content = keyFile('b').replace('b =', 'a =')
    expect((await keys.newest()).id).toBe('a')
    content = keyFile('b', 'a')
    expect((await keys.newest()).id).toBe('b')
    expect(troubles).toEqual([
      '/keys has no key',
      '/keys has another key "a" than before: give it a new id',
    ])
  })

  it.each([
    ['', '/keys has no key'],
    ['# a remark\n\n', '/keys has no key'],
    ['a = c2hvcnQ=', 'line 1 of /keys is not a key'],
    [`${keyFile('a')}nonsense`, 'line 2 of /keys is not a key'],
    [keyFile('a', 'a'), '/keys has two keys with the id "a"'],
  ])('are refused if the key file is invalid: %j', async (content, message) => {
    const readFile = async () => Buffer.from(content)
    const opened = MasterKeys.open({ readFile }, '/keys', () => undefined)
    await expect(opened).rejects.toThrow(message)
  })
})

describe('encryption that is off', () => {
  it('writes new files in plain text, and still reads encrypted ones', async () => {
    const below = new MemoryDisk()
    const off = new EncryptedDisk(below, { keys: await keysOf('a'), isOn: false })
    await append(off, secret, '/1.log')
    expect(below.inode('/1.log').bytes().toString()).toBe(secret)
    const on = new EncryptedDisk(below, { keys: await keysOf('a'), isOn: true })
    await append(on, secret, '/1.log')
    await append(on, secret, '/2.log')
    // A file stays encrypted or unencrypted, as it was created.
    await append(off, secret, '/2.log')
    expect(below.inode('/1.log').bytes().toString()).toBe(secret + secret)
    for (const file of ['/1.log', '/2.log']) {
      expect(await contentOf(off, file)).toBe(secret + secret)
      expect((await off.status(file))?.sizeBytes).toBe(secret.length * 2)
    }
  })
})
