// Fetches an issuer's keys from the configured URL: https, http on this machine, or a file. Limited
// in size and time. Redirects are not followed, since they would bypass the list of allowed URLs.

import { get as getPlain, type IncomingMessage } from 'node:http'
import { get as getSecure } from 'node:https'
import { fileURLToPath } from 'node:url'
import { readTrustStore } from '@samsa/proto/key-stores/read'
import { readAll } from '@samsa/proto/read-all'
import { fileText } from '@samsa/proto/text'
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
  const ca =
    name === null ? {} : await readTrustStore({ name, bytes: await disk.readFile(name), password })
  return await new Promise((resolve, reject) => {
    const options = {
      ...ca,
      agent: false,
      headers: { accept: 'application/jwk-set+json, application/json' },
      signal: AbortSignal.timeout(fetchTimeoutMs),
    }
    const onResponse = (response: IncomingMessage) => {
      readBody(response).then(resolve, reject)
    }
    const request =
      url.protocol === 'https:'
        ? getSecure(url, options, onResponse)
        : getPlain(url, options, onResponse)
    request.on('error', reject)
  })
}

async function readBody(response: IncomingMessage): Promise<string> {
  try {
    if (response.statusCode !== 200) {
      throw new Error(`the server of the keys answered with status ${response.statusCode}`)
    }
    return (await readAll(response, documentBytesMax)).toString()
  } finally {
    response.destroy()
  }
}

async function readDocument(path: string, disk: Disk): Promise<string> {
  const status = await disk.status(path)
  if (status?.kind !== 'file') throw new Error(`${path} is not a file`)
  if (status.sizeBytes > documentBytesMax) {
    throw new Error(`the keys have more than ${documentBytesMax} bytes`)
  }
  return fileText(await disk.readFile(path))
}
