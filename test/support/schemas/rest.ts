// Nodes as processes that serve the schema registry, and plain HTTP to them. Imports none of their
// source, so that it judges them as a client does.

import { type Cluster, type ClusterOptions, startCluster } from '../conformance/cluster.ts'
import type { ClusterNode } from '../conformance/cluster-node.ts'
import { waitFor } from '../conformance/wait.ts'

export const mediaType = 'application/vnd.schemaregistry.v1+json'
export const patienceMs = 120_000

export interface Version {
  readonly id: number
  readonly guid: string
  readonly version: number
  readonly schema: string
}

export function startRegistry(options: ClusterOptions = {}): Promise<Cluster> {
  const configs = {
    'samsa.listener.protocol.map': 'REGISTRY:registry',
    'offsets.topic.num.partitions': '1',
    ...options.configs,
  }
  return startCluster({ ...options, kind: 'samsa', listeners: { REGISTRY: 'PLAINTEXT' }, configs })
}

export function urlOf(node: ClusterNode): string {
  return `http://${node.bootstrapOf('REGISTRY')}`
}

/** `request` is a method and a path, as in "GET /subjects". */
export async function send(node: ClusterNode, request: string, body?: unknown) {
  const [method = '', path] = request.split(' ')
  const response = await fetch(`${urlOf(node)}${path}`, {
    method,
    headers: { 'content-type': mediaType },
    body: body === undefined ? null : JSON.stringify(body),
  })
  return { status: response.status, text: await response.text() }
}

/** Repeats a request while the server cannot answer, as Confluent's clients do. */
export async function sendPatiently(node: ClusterNode, request: string, body?: unknown) {
  let last = ''
  const attempt = async () => {
    const response = await send(node, request, body)
    last = response.text
    return response.status < 500 && response
  }
  return await waitFor(attempt, { what: request, timeoutMs: patienceMs }).catch((cause) => {
    throw new Error(`${request}: ${last}`, { cause })
  })
}

/** Throws if the request is refused. */
export async function call<T = Version>(node: ClusterNode, request: string, body?: unknown) {
  const { status, text } = await sendPatiently(node, request, body)
  if (status !== 200) throw new Error(`${request} to node ${node.id}: ${text}`)
  return JSON.parse(text) as T
}

/** The body for an Avro record. A field that is only a name is an int without a default. */
export function record(name: string, ...fields: readonly (string | object)[]) {
  const all = fields.map((one) => (typeof one === 'string' ? { name: one, type: 'int' } : one))
  return { schema: JSON.stringify({ type: 'record', name, fields: all }) }
}

export function optional(name: string): object {
  return { name, type: 'int', default: 0 }
}
