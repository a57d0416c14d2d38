// Reads what a pass needs to know of the bucket: the user's Secrets, and the brokers' reports. A
// cluster without a bucket costs no request.

import { AdminError, type ClusterAdmin, type ClusterFacts } from '../cluster/admin.ts'
import { type BucketInputs, bucketFiles, configConflict } from '../desired/bucket.ts'
import { labelKeys } from '../desired/names.ts'
import type { KubeClient } from '../kube/client.ts'
import { kinds, type Pod, type Secret } from '../kube/objects.ts'
import { viewOf } from '../observe/pods.ts'
import { decoded } from '../pki/authority.ts'
import { digestOf } from '../pki/password.ts'
import type { KafkaCluster } from '../resources/kafka-cluster.ts'
import { type BucketReport, whyBucketStays } from './bucket-change.ts'

/** Short, so that a broker that hangs does not delay the repair of pods. */
const requestTimeoutMs = 5_000

export interface BucketFacts extends BucketInputs {
  readonly report: BucketReport
  /** Why nodes must keep the configuration that they have; null if they need not. */
  readonly problem: string | null
}

interface Source {
  readonly cluster: KafkaCluster
  readonly clusterId: string | null
  readonly pods: ReadonlyMap<number, Pod>
  readonly live: ClusterFacts | null
  readonly admin: ClusterAdmin
  readonly client: KubeClient
  readonly signal: AbortSignal
}

export async function bucketFacts(source: Source): Promise<BucketFacts> {
  const { cluster, clusterId, pods } = source
  // A broker may serve clients before the operator has reached it.
  const serves = (pod: Pod) =>
    pod.metadata.labels?.[labelKeys.isBroker] === 'true' && viewOf(pod).state === 'ready'
  const isFounding = clusterId === null && ![...pods.values()].some(serves)
  const [{ problems, ...secrets }, report] = await Promise.all([readSecrets(source), call(source)])
  const problem =
    configConflict(cluster) ??
    (isFounding ? null : whyBucketStays(cluster, report)) ??
    (problems.join('; ') || null)
  return { ...secrets, isFounding, report, problem }
}

async function call({ cluster, clusterId, live, admin, signal }: Source): Promise<BucketReport> {
  if ((cluster.spec.bucket ?? cluster.status?.bucket) === undefined) return 'none'
  if (live?.clusterId !== clusterId) return 'unknown'
  const timeout = AbortSignal.timeout(requestTimeoutMs)
  try {
    return (await admin.bucket(AbortSignal.any([signal, timeout]))) ?? 'none'
  } catch (error) {
    if (error instanceof AdminError || timeout.aborted) return 'unknown'
    throw error
  }
}

type SecretField = 'credentials' | 'catalogCredentials' | 'ca' | 'encryption'

async function readSecrets({ cluster, client, signal }: Source) {
  const problems: string[] = []
  const read = async (field: SecretField, ...keys: string[]) => {
    const name = cluster.spec.bucket?.[field]?.secretName
    if (name === undefined) return null
    const found = await client.get<Secret>(kinds.secret, cluster.metadata.namespace, name, signal)
    const data = decoded(found?.data)
    // `echo` and editors add a line break.
    const values = keys.map((key) => data[key]?.trim() ?? '')
    if (!values.includes('')) return { values, uid: found?.metadata.uid ?? '' }
    const fix = found === null ? 'is not there: create it with' : 'must have'
    problems.push(`Secret ${name} of spec.bucket.${field} ${fix} ${keys.join(' and ')}`)
    return null
  }
  const readPair = async (field: SecretField, ...keys: string[]) => {
    const pair = await read(field, ...keys)
    const [id = '', secret = ''] = pair?.values ?? []
    return pair && { id, secret, digest: digestOf(pair.uid, id, secret) }
  }
  const credentials = await readPair('credentials', 'AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY')
  const catalogCredentials = await readPair('catalogCredentials', 'client-id', 'client-secret')
  const [ca] = (await read('ca', 'ca.crt'))?.values ?? []
  const [keys] = (await read('encryption', 'keys'))?.values ?? []
  const files = {
    ...(ca !== undefined && { [bucketFiles.ca]: `${ca}\n` }),
    ...(keys !== undefined && { [bucketFiles.keys]: `${keys}\n` }),
  }
  return { credentials, catalogCredentials, files, problems }
}
