// Fetches an issuer's keys from the configured URL: https, http on this machine, or a file. Limited
// in size and time. Redirects are not followed, since they would bypass the list of allowed URLs.

import { fileURLToPath } from 'node:url'
import { callHttp } from '@samsa/base/http-client'
import { fileText } from '@samsa/base/text'
import { readTrustStore } from '@samsa/proto/key-stores/read'
import type { OauthConfig } from '../../../../config/listener-oauth.ts'
import type { Disk } from '../../../../disk/disk.ts'

/** A set of ten keys with certificates has some 30 KiB. */
const documentBytesMax = 262_144
/** Timeout of the whole fetch; a client waits for its log-in meanwhile. */
const fetchTimeoutMs = 10_000

/** Errors do not contain the document. */
export async function fetchJwks(
  config: Pick<OauthConfig, 'jwksUrl' | 'trustedPath' | 'trustedPassword'>,
  disk: Disk,
): Promise<string> {
  const { jwksUrl, trustedPath: name, trustedPassword: password } = config
  const url = new URL(jwksUrl)
  if (url.protocol === 'file:') return await readDocument(fileURLToPath(url), disk)
  const tls =
    name === null ? {} : await readTrustStore({ name, bytes: await disk.readFile(name), password })
  const { status, body } = await callHttp(url, {
    headers: { accept: 'application/jwk-set+json, application/json' },
    tls,
    timeout: fetchTimeoutMs,
    responseBytesMax: documentBytesMax,
  })
  if (status !== 200) throw new Error(`the server of the keys answered with status ${status}`)
  return body.toString()
}

async function readDocument(path: string, disk: Disk): Promise<string> {
  const status = await disk.status(path)
  if (status?.kind !== 'file') throw new Error(`${path} is not a file`)
  if (status.sizeBytes > documentBytesMax) {
    throw new Error(`the keys have more than ${documentBytesMax} bytes`)
  }
  return fileText(await disk.readFile(path))
}
