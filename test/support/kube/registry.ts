// A password-protected registry from which pods pull the images of an OCI layout.

import { createReadStream } from 'node:fs'
import { readFile, stat } from 'node:fs/promises'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { addressText } from '@samsa/proto/address'

export interface RegistryOptions {
  readonly host: string
  readonly port: number
  /** Path of the OCI layout; it need not exist yet. */
  readonly layout: string
  readonly username: string
  readonly password: string
}

export interface Registry {
  readonly url: string
  /** Manifests that were requested with the correct password. */
  readonly pulled: ReadonlySet<string>
  close(): Promise<void>
}

interface Manifest {
  readonly mediaType: string
  readonly digest: string
  readonly annotations?: Readonly<Record<string, string>>
}

const digestPattern = /^sha256:[0-9a-f]{64}$/

export async function startRegistry(options: RegistryOptions): Promise<Registry> {
  const { host, port, username, password } = options
  const expected = `Basic ${Buffer.from(`${username}:${password}`).toString('base64')}`
  const pulled = new Set<string>()
  const server = createServer((request, response) => {
    if (request.headers.authorization !== expected) {
      response.writeHead(401, { 'WWW-Authenticate': 'Basic realm="images"' }).end()
      return
    }
    respond(options, request, response, pulled).catch(() => response.writeHead(404).end())
  })
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject)
    server.listen(port, host, resolve)
  })
  return {
    url: `http://${addressText({ host, port: (server.address() as AddressInfo).port })}`,
    pulled,
    close: () =>
      new Promise((resolve) => {
        server.close(() => resolve())
        server.closeAllConnections()
      }),
  }
}

/** GET and HEAD of /v2/<name>/manifests/<tag or digest> and /v2/<name>/blobs/<digest>. */
async function respond(
  { layout }: RegistryOptions,
  { url = '', method }: IncomingMessage,
  response: ServerResponse,
  pulled: Set<string>,
): Promise<void> {
  const [, name, kind, reference = ''] = /^\/v2\/(.+)\/(manifests|blobs)\/([^/?]+)/.exec(url) ?? []
  if (name === undefined) {
    response.writeHead(200).end()
    return
  }
  let digest = reference
  let type = 'application/octet-stream'
  if (kind === 'manifests') {
    const index = await readFile(join(layout, 'index.json'), 'utf8')
    const { manifests } = JSON.parse(index) as { manifests: readonly Manifest[] }
    const found = manifests.find(
      (one) =>
        one.digest === reference ||
        one.annotations?.['org.opencontainers.image.ref.name']?.endsWith(`/${name}:${reference}`),
    )
    if (found === undefined) throw new Error(`there is no ${name}:${reference}`)
    digest = found.digest
    type = found.mediaType
    pulled.add(`${name}:${reference}`)
  }
  if (!digestPattern.test(digest)) throw new Error(`${digest} is no digest`)
  const path = join(layout, 'blobs/sha256', digest.slice('sha256:'.length))
  const { size } = await stat(path)
  response.writeHead(200, {
    'Content-Type': type,
    'Content-Length': size,
    'Docker-Content-Digest': digest,
  })
  if (method === 'HEAD') response.end()
  else createReadStream(path).pipe(response)
}
