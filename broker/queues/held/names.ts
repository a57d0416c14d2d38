// The names of held records in their index (hold-index.ts): a digest of the name, then one of the
// key. So the records of one name, whatever their keys, are a range. Pure.

import { hash } from 'node:crypto'

/** Long enough to rule out collisions, even between deliberately chosen names. */
const digestBytes = 16
/** Only the keys of one name must differ, and whoever chooses those can cancel them anyway. */
const keyBytes = 8

const noKey = Buffer.alloc(keyBytes)
const lastKey = Buffer.alloc(keyBytes, 0xff)

export function nameDigest(name: Buffer | string): Buffer {
  return hash('sha256', name, 'buffer').subarray(0, digestBytes)
}

/** Of a name whose sender may find the partition by the key. Others have a byte more. */
export const routedNameBytes = digestBytes + keyBytes

/**
 * The form of the names that the brokers give to RocketMQ's messages. Their senders get a handle
 * with the partition, so a decision finds its way however many partitions there are.
 */
const withHandle = /[\dA-F]{32}\.\d{1,11}$/

export function keyedName(name: Buffer, key: Buffer | null): Buffer {
  return Buffer.concat(
    [nameDigest(name), key === null ? noKey : nameDigest(key)],
    routedNameBytes + Number(withHandle.test(name.toString('latin1'))),
  )
}

/** The first and last of this name with any key. `name` is a keyed name, or a name's digest. */
export function withAnyKey(name: Uint8Array): [first: Buffer, last: Buffer] {
  const digest = name.subarray(0, digestBytes)
  return [Buffer.concat([digest, noKey]), Buffer.concat([digest, lastKey])]
}
