// Asks one broker for its features, release, certificates, disks and settings.

import type { Cluster } from '@samsa/kafka-client/cluster'
import { ConnectionError, IncompatibleError, throwIfError } from '@samsa/kafka-client/errors'
import { type BrokerState, supportedFeatures } from '@samsa/kafka-client/nodes/cluster-state'
import { replicaSizes } from '@samsa/kafka-client/nodes/log-dirs'
import { describeConfigs } from '@samsa/kafka-client/topics/configs'
import {
  describeNodeName,
  type NodeCertificate,
  type NodeDescription,
  nodeCertificatesMax,
} from '@samsa/proto/kafka/describe-node'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { attempt } from './attempt.ts'
import { type BrokerSnapshot, type Unknown, unknown } from './snapshot.ts'

export interface CollectedBroker {
  readonly broker: BrokerSnapshot
  /** The topics on its disks, which include those that the user may not describe. */
  readonly topics: ReadonlySet<string>
}

export async function collectBroker(
  cluster: Cluster,
  { id, fenced }: BrokerState,
  timeoutMs: number,
): Promise<CollectedBroker> {
  if (fenced) return silent(id, unknown('no-answer', 'it is down'))
  const features = await attempt(timeoutMs, async () =>
    responseOf(id, await supportedFeatures(cluster, [id])),
  )
  if (features.kind === 'unknown') return silent(id, features)
  const topics = new Set<string>()
  const [description, disks, settings] = await Promise.all([
    attempt(timeoutMs, () => describeNode(cluster, id)),
    attempt(timeoutMs, async () => {
      const { sizes, ...rest } = responseOf(id, await replicaSizes(cluster, [id]))
      for (const name of sizes.keys()) topics.add(name.slice(0, name.lastIndexOf('-')))
      return rest
    }),
    attempt(timeoutMs, () => settingsOf(cluster, id)),
  ])
  return { broker: { id, features, description, disks, settings }, topics }
}

function silent(id: number, why: Unknown): CollectedBroker {
  const broker = { id, features: why, description: why, disks: why, settings: why }
  return { broker, topics: new Set() }
}

function responseOf<T>(id: number, responses: ReadonlyMap<number, T>): T {
  const response = responses.get(id)
  if (response === undefined) throw new ConnectionError('it does not answer')
  return response
}

async function settingsOf(cluster: Cluster, id: number) {
  const names = ['samsa.machine', 'authorizer.class.name']
  const configs = await describeConfigs(cluster, { type: 'broker', name: String(id) }, names)
  const [machine, authorizer] = names.map((name) => configs.find((one) => one.name === name)?.value)
  return { machine: machine || null, hasAuthorizer: Boolean(authorizer) }
}

async function describeNode(cluster: Cluster, id: number): Promise<NodeDescription> {
  const { response } = await cluster.toBroker(id, 'describeCluster', {
    includeClusterAuthorizedOperations: false,
    samsaOperation: { name: describeNodeName, body: Buffer.from('null') },
  })
  const reply = response.samsaOperation
  if (reply === null || reply.errorCode === errorCodes.UNSUPPORTED_VERSION) {
    throw new IncompatibleError('it does not report its release and its certificates')
  }
  throwIfError(reply.errorCode, `broker ${id}`, reply.errorMessage)
  return readDescription(String(reply.body))
}

type Unchecked<T> = { readonly [K in keyof T]?: unknown } | null

export function readDescription(text: string): NodeDescription {
  const invalid = 'its description is not valid'
  let json: Unchecked<NodeDescription>
  try {
    json = JSON.parse(text)
  } catch (cause) {
    throw new IncompatibleError(invalid, { cause })
  }
  const { release, runtime, certificates, cores } = json ?? {}
  if (typeof release !== 'string' || typeof runtime !== 'string') {
    throw new IncompatibleError(invalid)
  }
  if (!Array.isArray(certificates) || !certificates.every(isCertificate)) {
    throw new IncompatibleError(invalid)
  }
  const { usable, idle } = (cores ?? {}) as Record<string, unknown>
  const hasCores = typeof usable === 'number' && typeof idle === 'number'
  return {
    release,
    runtime,
    certificates: certificates.slice(0, nodeCertificatesMax),
    ...(hasCores && { cores: { usable, idle } }),
  }
}

function isCertificate(json: Unchecked<NodeCertificate>): json is NodeCertificate {
  const isTime = (ms: unknown) => typeof ms === 'number' && !Number.isNaN(new Date(ms).getTime())
  return (
    typeof json?.listener === 'string' &&
    typeof json.subject === 'string' &&
    typeof json.isTrusted === 'boolean' &&
    isTime(json.validFromMs) &&
    isTime(json.validToMs)
  )
}
