// Stores that keytool and OpenSSL have written, whole and damaged.

import { createPrivateKey, X509Certificate } from 'node:crypto'
import { readFileSync } from 'node:fs'
import {
  readKeyStore,
  readTrustStore,
  type StoreFile,
  storeBytesMax,
} from '@samsa/proto/key-stores/read'
import { StoreError } from '@samsa/proto/key-stores/store'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { storePath } from '../../../support/tls/certificates.ts'

const right = 'canary-store'
const pem = readFileSync(storePath('node.pem'), 'utf8')

function file(name: string, password: string | null = right): StoreFile {
  return { name, bytes: readFileSync(storePath(name)), password }
}

const keyOf = (store: StoreFile, keyPassword: string | null = null) =>
  readKeyStore(store, keyPassword, (warning) => expect.unreachable(warning))

describe('a key store', () => {
  it.each([
    ['node.jks', right, 'canary-key'],
    ['keytool.p12', right, null],
    ['keytool-legacy.p12', right, null],
    ['openssl.p12', right, 'not used by PKCS12'],
    ['openssl-legacy.p12', right, right],
    ['rare-ciphers.p12', right, null],
    ['other-ciphers.p12', right, null],
    ['pbmac1.p12', right, null],
    ['unicode.p12', 'pä€', null],
    ['empty-password.p12', '', null],
    ['unencrypted.p12', null, null],
  ])('gives its key and only that chain, in order: %s', async (name, password, keyPassword) => {
    const { key, cert } = await keyOf(file(name, password), keyPassword)
    expect(key + cert).toBe(pem)
  })

  it('in PEM keeps its whole chain when the lines were continued', async () => {
    const bytes = Buffer.from(pem.replaceAll('\n', ' '))
    expect((await keyOf({ name: 'inline', bytes, password: null })).cert).toBe(pem)
  })

  it('in PEM may have an encrypted key', async () => {
    const how = { type: 'pkcs8', format: 'pem', cipher: 'aes-128-cbc', passphrase: 'a' } as const
    const key = createPrivateKey(pem).export(how)
    const bytes = Buffer.from(key + new X509Certificate(pem).toString())
    const store = { name: 'inline', bytes, password: null }
    expect(await keyOf(store, 'a')).toMatchObject({ passphrase: 'a' })
    await expect(keyOf(store)).rejects.toThrow('set ssl.key.password')
  })

  it.each([
    ['node.jks', 'wrong', 'does not open with ssl.keystore.password'],
    ['openssl.p12', 'wrong', 'does not open with ssl.keystore.password'],
    ['pbmac1.p12', 'wrong', 'does not open with ssl.keystore.password'],
    ['openssl-legacy.p12', null, 'needs a password: set ssl.keystore.password'],
    ['node.jks', right, 'has a key that does not open: set ssl.key.password'],
    ['root.jks', right, 'has no private key'],
    ['alice.jceks', right, 'is a JCEKS store: write it anew with keytool'],
    ['rc4.p12', right, 'uses the algorithm 1.2.840.113549.1.12.1.1, which is not supported'],
  ])('is refused with the fix: %s, %s', async (name, password, message) => {
    await expect(keyOf(file(name, password))).rejects.toThrow(`${name} ${message}`)
  })

  it('is limited in size and iterations', async () => {
    const store = file('openssl.p12')
    const large = Buffer.concat([store.bytes], storeBytesMax + 1)
    await expect(keyOf({ ...store, bytes: large })).rejects.toThrow('has more than')
    // A store without content, whose MAC has 2^31 - 1 iterations.
    const content = '301106092a864886f70d010701a00404023000'
    const mac = '3016300b300706052b0e03021a040004010002047fffffff'
    const slow = Buffer.from(`302e020103${content}${mac}`, 'hex')
    await expect(keyOf({ ...store, bytes: slow })).rejects.toThrow('iterations')
  })

  it.each(['node.jks', 'unencrypted.p12'])('fails only with its own error: %s', async (name) => {
    const store = file(name, null)
    const places = fc.nat(store.bytes.length - 1)
    const property = fc.property(places, fc.nat(255), async (at, byte) => {
      const cutOff = { ...store, bytes: store.bytes.subarray(0, at) }
      await expect(keyOf(cutOff, 'canary-key')).rejects.toThrow(StoreError)
      const bytes = Buffer.from(store.bytes).fill(byte, at, at + 1)
      const result = await keyOf({ ...store, bytes }, 'canary-key').catch((error: Error) => error)
      expect(result instanceof StoreError || 'key' in result).toBe(true)
    })
    await fc.assert(property, { numRuns: 50 })
  })
})

describe('a trust store', () => {
  const subjectsOf = async (store: StoreFile) => {
    const { ca } = await readTrustStore(store)
    return ca.split(/(?=-----BEGIN)/).map((one) => new X509Certificate(one).subject)
  }

  it.each([
    ['root.jks', right],
    ['root.jks', null],
    ['root.p12', right],
    ['root-openssl.p12', right],
  ])('gives its certificates: %s, %s', async (name, password) => {
    expect(await subjectsOf(file(name, password))).toEqual(['CN=root'])
  })

  it.each(['node.jks', 'openssl.p12'])("does not trust a key's issuers: %s", async (name) => {
    expect(await subjectsOf(file(name))).toEqual(['CN=node'])
  })

  it('is refused if it is empty, or with a wrong password', async () => {
    const bytes = Buffer.concat([Buffer.from('feedfeed00000002', 'hex')], 32)
    await expect(subjectsOf({ name: 'a', bytes, password: null })).rejects.toThrow('no trusted')
    await expect(subjectsOf(file('root.jks', 'wrong'))).rejects.toThrow('ssl.truststore.password')
  })
})
