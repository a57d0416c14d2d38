// Files named in the configuration that a node needs to start.

import { ConfigError } from '../config/value.ts'

export interface NamedFile {
  /** The key of the configuration. */
  readonly key: string
  readonly fix: string
}

/** Adds the config's name and a hint to the error. */
export async function openNamed<T>({ key, fix }: NamedFile, opening: Promise<T>): Promise<T> {
  try {
    return await opening
  } catch (error) {
    throw new ConfigError(`${key}: ${(error as Error).message}; ${fix}`, { cause: error })
  }
}

/** For listeners with TLS. */
export const tlsFiles: NamedFile = {
  key: 'ssl.keystore.* or ssl.truststore.*',
  fix: 'a key store has the private key and its certificates, a trust store certificates',
}
