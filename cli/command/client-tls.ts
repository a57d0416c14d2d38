// Reads the ssl.* settings of a client's file, and the stores that they name. Errors say which
// setting to change, and show no secret.

import { readFile } from 'node:fs/promises'
import { type ConnectionOptions, createSecureContext } from 'node:tls'
import { isKnownSuite, oldVersionsWarning, readTlsOffer } from '@samsa/broker/config/tls-offer'
import { readKeyStore, readTrustStore, type StoreFile } from '@samsa/proto/key-stores/read'
import { UsageError } from '../errors.ts'
import type { Settings } from './client-settings.ts'

type Warn = (warning: string) => void

export async function readTls(settings: Settings, warn: Warn): Promise<ConnectionOptions> {
  const algorithm = settings.get('ssl.endpoint.identification.algorithm') ?? 'https'
  return {
    ...readOffer(settings, warn),
    ...(await readTrusted(settings)),
    ...(await readKey(settings, warn)),
    ...(algorithm === '' ? { checkServerIdentity: () => undefined } : {}),
  }
}

function readOffer(settings: Settings, warn: Warn): ConnectionOptions {
  const listOf = (key: string) => settings.get(key)?.match(/[^\s,]+/g) ?? ([] as string[])
  const protocol = settings.get('ssl.protocol') || 'TLS'
  if (!/^(TLS|SSL|Default|TLSv1\.[23])$/i.test(protocol)) {
    throw new UsageError('ssl.protocol is TLSv1.2 or TLSv1.3')
  }
  const enabled = listOf('ssl.enabled.protocols')
  const named = listOf('ssl.cipher.suites')
  const suites = named.some(isKnownSuite) ? named.filter(isKnownSuite) : named
  const { minVersion, maxVersion, ciphers } = readTlsOffer({ enabled, suites }, (key) => key)
  const old = oldVersionsWarning('ssl.enabled.protocols', enabled.join())
  if (old !== null) warn(old)
  const left = named.filter((name) => !isKnownSuite(name))
  if (left.length > 0) warn(`ssl.cipher.suites: passed over as not supported: ${left.join(', ')}`)
  return {
    minVersion,
    maxVersion: protocol.endsWith('1.2') ? minVersion : maxVersion,
    ...(ciphers === null ? {} : { ciphers }),
  }
}

/** Defaults to the authorities included in Node, as Java does with its own. */
export async function readTrusted(settings: Settings, prefix = ''): Promise<ConnectionOptions> {
  const file = await storeFile(settings, `${prefix}ssl.truststore`)
  if (file !== null) return await readTrustStore(file)
  const name = `${prefix}ssl.truststore.certificates`
  const pem = settings.get(name)
  if (pem === undefined) return {}
  return await readTrustStore({ name, bytes: Buffer.from(pem), password: null })
}

async function readKey(settings: Settings, warn: Warn): Promise<ConnectionOptions> {
  const file = (await storeFile(settings, 'ssl.keystore')) ?? inlineKey(settings)
  if (file === null) return {}
  const options = await readKeyStore(file, settings.get('ssl.key.password') ?? null, warn)
  try {
    createSecureContext(options)
  } catch (error) {
    throw new UsageError(
      `${file.name} cannot be used (${(error as Error).message}): it needs a key, then that ` +
        "key's certificate, then its issuers",
    )
  }
  return options
}

function inlineKey(settings: Settings): StoreFile | null {
  const key = settings.get('ssl.keystore.key')
  const chain = settings.get('ssl.keystore.certificate.chain')
  if (key === undefined && chain === undefined) return null
  if (key === undefined || chain === undefined) {
    throw new UsageError('ssl.keystore.key and ssl.keystore.certificate.chain must be set together')
  }
  return {
    name: 'ssl.keystore.key and its chain',
    bytes: Buffer.from(`${key}\n${chain}`),
    password: settings.get('ssl.keystore.password') ?? null,
  }
}

async function storeFile(settings: Settings, store: string): Promise<StoreFile | null> {
  const name = settings.get(`${store}.location`)
  if (name === undefined) return null
  const password = settings.get(`${store}.password`) ?? null
  try {
    return { name, bytes: await readFile(name), password }
  } catch (error) {
    throw new UsageError(`${store}.location cannot be read: ${(error as Error).message}`)
  }
}
