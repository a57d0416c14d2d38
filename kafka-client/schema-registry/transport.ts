// The two ways to a schema registry: HTTP, and Kafka's protocol for the one in Samsa's brokers.
// Only the configured address is asked: a redirect is not followed.

import type { ConnectionOptions } from 'node:tls'
import { callHttp } from '@samsa/base/http-client'
import type { Cluster } from '../cluster.ts'
import { ConnectionError, IncompatibleError } from '../errors.ts'
import { registryTimeoutMs, responseBytesMax } from './limits.ts'

export interface RegistryOptions {
  /** Without a user or password in it. */
  readonly url: URL
  readonly user: { readonly name: string; readonly password: string } | null
  readonly tls: ConnectionOptions
}

/** `cluster`: the registry of the brokers, if they have one. */
export type RegistryChoice = RegistryOptions | 'cluster'

interface Request {
  readonly method: string
  /** The path with its query. */
  readonly url: string
  readonly body: Buffer
}

interface Response {
  readonly status: number
  readonly body: Buffer
}

/** A timeout, failed forwarding, no leader. */
const retriableCodes = [50002, 50003, 50004]
/** Another registry owns the topic, or a broker is too old. */
const offCode = 50301
const mediaType = 'application/vnd.schemaregistry.v1+json'

export async function callCluster(cluster: Cluster, samsaRegistry: Request): Promise<Response> {
  const request = { includeClusterAuthorizedOperations: false, samsaRegistry }
  const send = async () => {
    const response = await cluster.toController('describeCluster', request, { lane: 'schemas' })
    const reply = response.samsaRegistry
    if (reply === null) {
      throw new IncompatibleError(
        'these brokers have no schema registry: name one by --schema-registry, or use a newer Samsa',
      )
    }
    const error = reply.status >= 500 ? JSON.parse(reply.body.toString()) : {}
    if (error.error_code === offCode) throw new IncompatibleError(error.message)
    if (retriableCodes.includes(error.error_code)) throw new ConnectionError(error.message)
    return reply
  }
  // A repeated deletion would take what was registered since the first.
  return await (samsaRegistry.method === 'DELETE' ? send() : cluster.retrying(send))
}

export async function callRegistry(
  { url, user, tls }: RegistryOptions,
  { method, url: path, body }: Request,
): Promise<Response> {
  const login = user && Buffer.from(`${user.name}:${user.password}`).toString('base64')
  try {
    return await callHttp(url, {
      method,
      // Not by a URL, which would resolve a subject named '..'.
      path: url.pathname.replace(/\/*$/, '') + path,
      headers: {
        accept: `${mediaType}, application/json`,
        ...(body.length > 0 && { 'content-type': mediaType }),
        ...(login && { authorization: `Basic ${login}` }),
      },
      body,
      tls,
      timeout: registryTimeoutMs,
      responseBytesMax,
    })
  } catch (error) {
    const { message } = error as Error
    throw new ConnectionError(`the schema registry at ${url.host} cannot be asked: ${message}`)
  }
}
