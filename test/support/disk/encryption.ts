// Keys for tests of encrypted logs, and the switch that runs the log suites with encryption.

import { createHash } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Disk } from '@samsa/broker/disk/disk'
import { EncryptedDisk } from '@samsa/broker/disk/encryption/encrypted-disk'
import { MasterKeys } from '@samsa/broker/disk/encryption/master-keys'

/** Contents of a key file; each key is derived from its id. */
export function keyFile(...ids: readonly string[]): string {
  const keyOf = (id: string) => createHash('sha256').update(id).digest('base64')
  return ids.map((id) => `${id} = ${keyOf(id)}\n`).join('')
}

export function keysOf(...ids: readonly string[]): Promise<MasterKeys> {
  const readFile = async () => Buffer.from(keyFile(...ids))
  return MasterKeys.open({ readFile }, '/keys', (error) => {
    throw error
  })
}

export async function encrypted(disk: Disk, ...ids: readonly string[]): Promise<EncryptedDisk> {
  return new EncryptedDisk(disk, { keys: await keysOf(...ids, 'only'), isOn: true })
}

/** Set by `npm run suite -- encryption`, which reruns the log suites on encrypted segments. */
export const isEncrypted = process.env.SAMSA_TEST_ENCRYPTION === '1'

/** The disk that a suite keeps its logs on. */
export async function suiteDisk(disk: Disk): Promise<Disk> {
  return isEncrypted ? encrypted(disk) : disk
}

/** Encryption lines for a node's server.properties; writes the keys to `directory`. */
export function suiteSettings(directory: string): string[] {
  if (!isEncrypted) return []
  const file = join(directory, 'keys')
  writeFileSync(file, keyFile('only'))
  return ['samsa.log.encryption.enable=true', `samsa.log.encryption.key.file=${file}`]
}
