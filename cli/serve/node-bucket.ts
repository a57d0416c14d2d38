// Opens the bucket of a node's configuration, with the node's own code.

import { BucketError } from '@samsa/broker/features/tiering/bucket/bucket'
import { BucketThread } from '@samsa/broker/features/tiering/bucket/bucket-thread'
import { tryBucket } from '@samsa/broker/features/tiering/bucket/check'
import {
  type BucketCluster,
  clustersOf,
  doubtAbout,
  removeCluster,
} from '@samsa/broker/features/tiering/clusters'
import { bucketConfig } from '@samsa/broker/features/tiering/config'
import type { Io } from '../command/io.ts'
import { CommandError, UsageError } from '../errors.ts'
import { loadNodeConfig, type NodeConfigOptions } from './node-config.ts'

export function tryNodeBucket(options: NodeConfigOptions, io: Io) {
  return withNodeBucket(options, io, async (bucket, url) => ({
    url,
    rows: await tryBucket(bucket),
  }))
}

export interface ClusterRemoval {
  readonly name: string
  /** Resolves with whether to go on. `doubt` says why the cluster may be running. */
  readonly approve: (cluster: BucketCluster, doubt: string | null) => Promise<boolean>
}

/** `deleted` counts the objects of logs; it is null without a removal. */
export function nodeBucketClusters(
  options: NodeConfigOptions,
  io: Io,
  removal: ClusterRemoval | null,
) {
  return withNodeBucket(options, io, async (bucket, url) => {
    const clusters = await clustersOf(bucket)
    if (removal === null) return { clusters, deleted: null }
    const cluster = clusters.find(({ name }) => name === removal.name)
    if (cluster === undefined) throw new CommandError(`${url} has no cluster ${removal.name}`)
    const isApproved = await removal.approve(cluster, doubtAbout(cluster, Date.now()))
    if (!isApproved) return { clusters, deleted: null }
    const deleted = await removeCluster(bucket, cluster.name)
    return { clusters: await clustersOf(bucket), deleted }
  }).catch((error: unknown) => {
    throw error instanceof BucketError ? new CommandError(error.message) : error
  })
}

async function withNodeBucket<T>(
  options: NodeConfigOptions,
  { env, signal }: Io,
  use: (bucket: BucketThread, url: string) => Promise<T>,
): Promise<T> {
  const access = loadNodeConfig(options, env).config.of(bucketConfig).bucket
  if (access === null) {
    throw new UsageError('name a bucket: s3://NAME/PREFIX, a folder, or --config with samsa.bucket')
  }
  const bucket = new BucketThread(access, env)
  // `close` never rejects; it makes the remaining checks fail.
  const stop = () => void bucket.close()
  signal.addEventListener('abort', stop)
  try {
    return await use(bucket, access.url)
  } finally {
    signal.removeEventListener('abort', stop)
    await bucket.close()
  }
}
