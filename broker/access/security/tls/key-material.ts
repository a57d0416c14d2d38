// Reads keys and certificates from the configured sources, in the form of node:tls. Keys never
// appear in errors or logs.

import type { SecureContextOptions } from 'node:tls'
import { pemText, trustOf } from '@samsa/proto/text'
import type { PemSource, TlsConfig } from '../../../config/listener-tls.ts'
import type { Disk } from '../../../disk/disk.ts'

const certificate = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/

/** Rejects with the file's error, or if something is missing in it. */
export async function readKeyMaterial(
  config: TlsConfig,
  disk: Disk,
): Promise<SecureContextOptions> {
  const { key, trusted, minVersion, maxVersion, ciphers } = config
  const material: SecureContextOptions = {
    minVersion,
    maxVersion,
    ...(ciphers === null ? {} : { ciphers }),
    // Without parameters, OpenSSL passes over the suites of DHE.
    ...(/\bDHE-/.test(ciphers ?? '') ? { dhparam: 'auto' } : {}),
    // An empty list trusts no certificate; without it, Node would use its built-in authorities.
    ...(trusted === null ? { ca: [] } : trustOf(await readTrusted(trusted, disk))),
  }
  const passphrase = key.password === null ? {} : { passphrase: key.password }
  if (key.format === 'pkcs12') {
    return { ...material, ...passphrase, pfx: await disk.readFile(key.path) }
  }
  const pem = await readPem(key.source, disk)
  const where = nameOf(key.source, 'ssl.keystore.key and its chain')
  demand(/-----BEGIN [A-Z ]*PRIVATE KEY-----/.test(pem), where, 'no private key')
  demand(certificate.test(pem), where, 'no certificate')
  return { ...material, ...passphrase, key: pem, cert: pem }
}

/** Must not be empty, or Node would trust its built-in authorities. */
async function readTrusted(source: PemSource, disk: Disk): Promise<string> {
  const pem = await readPem(source, disk)
  demand(certificate.test(pem), nameOf(source, 'ssl.truststore.certificates'), 'no certificate')
  return pem
}

async function readPem(source: PemSource, disk: Disk): Promise<string> {
  return pemText(
    source.type === 'text' ? Buffer.from(source.pem) : await disk.readFile(source.path),
  )
}

function nameOf(source: PemSource, setting: string): string {
  return source.type === 'file' ? source.path : setting
}

function demand(holds: boolean, where: string, problem: string): void {
  if (!holds) throw new Error(`${where} has ${problem} in PEM form`)
}
