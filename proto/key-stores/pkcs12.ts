// Finds the keys and certificates of a PKCS12 store (RFC 7292). Node's reader would trust every
// authority in a key store. That of node-forge blocks, takes one password for the store and its
// keys, and drops the mark of a trusted certificate.

import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto'
import { Ber } from './ber.ts'
import { PasswordKeys } from './password-keys.ts'
import { type Store, type StoredKey, StoreError } from './store.ts'

/** The chain of a PKCS12 store is searched among its certificates. */
const chainLengthMax = 16

const ids = {
  data: '1.2.840.113549.1.7.1',
  keyBag: '1.2.840.113549.1.12.10.1.1',
  encryptedKeyBag: '1.2.840.113549.1.12.10.1.2',
  certificateBag: '1.2.840.113549.1.12.10.1.3',
  localKeyId: '1.2.840.113549.1.9.21',
  trustedByJava: '2.16.840.1.113894.746875.1.1',
} as const

/** Null if the password is wrong. Without one the MAC is not verified, as in Java. */
export async function readPkcs12(bytes: Buffer, password: string | null): Promise<Store | null> {
  const file = Ber.parse(bytes)
  const content = file.at(1).at(1).at(0).bytes
  const macData = file.items[2]
  const crypto = new PasswordKeys()
  const isVerified = macData !== undefined && password !== null
  if (isVerified && !(await crypto.verifies(macData, content, password))) return null
  const safes: Ber[][] = []
  for (const part of Ber.parse(content).items) {
    const safe = await openSafe(part, password, crypto)
    if (safe === null) return null
    safes.push(safe)
  }
  return storeOf(safes.flat(), crypto)
}

async function openSafe(part: Ber, password: string | null, crypto: PasswordKeys) {
  const value = part.at(1).at(0)
  if (part.at(0).objectId === ids.data) return Ber.parse(value.bytes).items
  const [algorithm, { bytes }] = [value.at(1).at(1), value.at(1).at(2)]
  return await tryPassword(password, async (tried) => {
    return Ber.parse(await crypto.decrypt(algorithm, bytes, tried)).items
  })
}

/** Other bags, such as those of secret keys, have no part in TLS. */
function storeOf(bags: readonly Ber[], crypto: PasswordKeys): Store {
  const keys: StoredKey[] = []
  const certificates: X509Certificate[] = []
  const trusted: X509Certificate[] = []
  const chainOf = (key: KeyObject) => findChain(key, certificates)
  for (const bag of bags) {
    const type = bag.at(0).objectId
    const value = bag.at(1).at(0)
    if (type === ids.keyBag) keys.push({ open: async () => keyOf(value.der), chainOf })
    if (type === ids.encryptedKeyBag) {
      const decrypt = async (tried: string | null) =>
        keyOf(await crypto.decrypt(value.at(0), value.at(1).bytes, tried))
      keys.push({ open: (password) => tryPassword(password, decrypt), chainOf })
    }
    if (type === ids.certificateBag) {
      const certificate = new X509Certificate(value.at(1).at(0).bytes)
      const marks = (bag.items[2]?.items ?? []).map((attribute) => attribute.at(0).objectId)
      certificates.push(certificate)
      if (marks.includes(ids.trustedByJava) || marks.includes(ids.localKeyId)) {
        trusted.push(certificate)
      }
    }
  }
  // `openssl pkcs12 -export -nokeys` marks nothing, and such a file has no other use.
  const isPlainList = keys.length === 0 && trusted.length === 0
  return { keys, trusted: isPlainList ? certificates : trusted }
}

/** The certificates of a store are in no order. */
function findChain(key: KeyObject, all: readonly X509Certificate[]): X509Certificate[] {
  const chain: X509Certificate[] = []
  let next = all.find((one) => one.checkPrivateKey(key))
  while (next !== undefined && chain.length < chainLengthMax) {
    const last = next
    chain.push(last)
    next = all.find((one) => last.checkIssued(one) && !chain.some(({ raw }) => raw.equals(one.raw)))
  }
  return chain
}

function keyOf(key: Buffer): KeyObject {
  return createPrivateKey({ key, format: 'der', type: 'pkcs8' })
}

/** Null for a wrong password, which shows only in bad padding or in bytes that cannot be parsed. */
async function tryPassword<T>(
  password: string | null,
  read: (tried: string | null) => Promise<T>,
): Promise<T | null> {
  for (const tried of password === null ? ['', null] : [password]) {
    try {
      return await read(tried)
    } catch (error) {
      if (error instanceof StoreError) throw error
    }
  }
  return null
}
