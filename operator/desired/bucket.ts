// What nodes get of spec.bucket and spec.restore. Pure. The user's Secrets are copied into the
// Secret with a broker's configuration, so that a lost pod can always return with its last one.

import { configTexts } from '../config-texts.ts'
import type { KafkaCluster } from '../resources/kafka-cluster.ts'
import { type ClusterNode, configDir, hasRole } from './names.ts'

export const bucketFiles = { ca: 'bucket-ca.crt', keys: 'bucket-keys' } as const

interface Credentials {
  readonly id: string
  readonly secret: string
  /** Changes with them, and does not help to guess them. */
  readonly digest: string
}

/** What the spec alone does not tell. */
export interface BucketInputs {
  readonly credentials: Credentials | null
  readonly catalogCredentials?: Credentials | null
  /** By the names in `bucketFiles`. Brokers read them again without a restart. */
  readonly files: Readonly<Record<string, string>>
  /** False once the cluster exists: its nodes would refuse to start with a restore. */
  readonly isFounding: boolean
}

type Setting = [name: string, value: string]

const ownedConfigs = new Map([
  ['samsa.bucket', 'bucket.url'],
  ['samsa.bucket.endpoint', 'bucket.endpoint'],
  ['samsa.bucket.region', 'bucket.region'],
  ['samsa.bucket.ca.file', 'bucket.ca'],
  ['samsa.bucket.access.key.id', 'bucket.credentials'],
  ['samsa.bucket.secret.access.key', 'bucket.credentials'],
  ['samsa.bucket.encryption.key.file', 'bucket.encryption'],
  ['samsa.table.catalog.client.id', 'bucket.catalogCredentials'],
  ['samsa.table.catalog.client.secret', 'bucket.catalogCredentials'],
  ['samsa.restore.from', 'restore'],
  ['samsa.restore.brokers', 'restore'],
  ['samsa.restore.new.if.empty', 'restore'],
])

/** Nodes refuse these without bucket.catalogCredentials, which only brokers get. */
export const catalogClientKeys = ['samsa.table.catalog.scope', 'samsa.table.catalog.token.url']

/** Why spec.config cannot be used; null if it can. */
export function configConflict({ spec }: KafkaCluster): string | null {
  const config = configTexts(spec.config)
  for (const [name, field] of ownedConfigs) {
    if (name in config) return `spec.config may not have ${name}: set spec.${field} instead`
  }
  return null
}

export function bucketProperties(
  { spec }: KafkaCluster,
  { pool }: ClusterNode,
  { credentials, catalogCredentials, files, isFounding }: BucketInputs,
) {
  const { bucket, restore, nodePools, template } = spec
  // Controllers never use the store, but check that encrypted logs come with a key file.
  const common = settingsOf({
    'samsa.bucket': bucket?.url,
    'samsa.bucket.encryption.key.file': bucket?.encryption && `${configDir}/${bucketFiles.keys}`,
  })
  if (bucket === undefined || !hasRole(pool, 'broker')) {
    return { settings: common, restartsFor: common, files: {}, restoreKey: undefined }
  }
  const access = settingsOf({
    'samsa.bucket.endpoint': bucket.endpoint,
    'samsa.bucket.region': bucket.region,
    'samsa.bucket.ca.file': bucket.ca && `${configDir}/${bucketFiles.ca}`,
  })
  const from = isFounding && restore ? (restore.clusterId ?? 'latest') : undefined
  // A cluster that is founded beside backups by mistake would get the clients of the lost one.
  const isNewIfEmpty = isFounding && restore?.clusterId === undefined
  const brokerCount = nodePools
    .filter((one) => hasRole(one, 'broker'))
    .reduce((sum, { replicas }) => sum + replicas, 0)
  const unhashed = settingsOf({
    'samsa.bucket.access.key.id': credentials?.id,
    'samsa.bucket.secret.access.key': credentials?.secret,
    'samsa.table.catalog.client.id': catalogCredentials?.id,
    'samsa.table.catalog.client.secret': catalogCredentials?.secret,
    'samsa.restore.from': from,
    'samsa.restore.brokers': from && String(brokerCount),
    'samsa.restore.new.if.empty': isNewIfEmpty ? 'true' : undefined,
  })
  // A pod gets the role that its ServiceAccount names only when it is created.
  const identity = settingsOf(
    credentials === null
      ? (template?.serviceAccount?.metadata?.annotations ?? {})
      : { credentials: credentials.digest },
  )
  const catalog = settingsOf({ catalogCredentials: catalogCredentials?.digest })
  return {
    settings: [...common, ...access, ...unhashed],
    restartsFor: [...common, ...access, ...identity, ...catalog],
    files,
    restoreKey: from ? `${from} on ${brokerCount} brokers` : isNewIfEmpty ? 'none' : undefined,
  }
}

function settingsOf(values: Readonly<Record<string, string | undefined>>): Setting[] {
  return Object.entries(values)
    .filter((entry): entry is Setting => entry[1] !== undefined)
    .sort(([a], [b]) => (a < b ? -1 : 1))
}
