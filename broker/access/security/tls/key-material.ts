// Reads keys and certificates from the configured sources, in the form of node:tls. Keys never
// appear in errors or logs.

import type { SecureContextOptions } from 'node:tls'
import { readKeyStore, readTrustStore, type StoreFile } from '@samsa/proto/key-stores/read'
import type { StoreSource, TlsConfig } from '../../../config/listener-tls.ts'
import type { Disk } from '../../../disk/disk.ts'

/** All that the material is made of. It is cheap to read, unlike what a password protects. */
export interface KeyFiles {
  readonly config: TlsConfig
  readonly key: StoreFile
  readonly trusted: StoreFile | null
}

/** Rejects with the file's error. */
export async function readKeyFiles(config: TlsConfig, disk: Disk): Promise<KeyFiles> {
  const read = async (source: StoreSource, setting: string): Promise<StoreFile> =>
    source.type === 'text'
      ? { name: setting, bytes: Buffer.from(source.pem), password: null }
      : { name: source.path, bytes: await disk.readFile(source.path), password: source.password }
  return {
    config,
    trusted: config.trusted && (await read(config.trusted, 'ssl.truststore.certificates')),
    key: await read(config.key.source, 'ssl.keystore.key and its chain'),
  }
}

/** Rejects if a store does not open, or something is missing in it. */
export async function keyMaterialOf(
  { config, key, trusted }: KeyFiles,
  warn: (warning: string) => void,
): Promise<SecureContextOptions> {
  const { minVersion, maxVersion, ciphers } = config
  return {
    minVersion,
    maxVersion,
    ...(ciphers === null ? {} : { ciphers }),
    // Without parameters, OpenSSL passes over the suites of DHE.
    ...(/\bDHE-/.test(ciphers ?? '') ? { dhparam: 'auto' } : {}),
    // An empty list trusts no certificate; without it, Node would use its built-in authorities.
    ...(trusted === null ? { ca: [] } : await readTrustStore(trusted)),
    ...(await readKeyStore(key, config.key.password, warn)),
  }
}
