// Tries the bucket of a node's configuration, with the node's own code.

import { BucketThread } from '@samsa/broker/disk/bucket/bucket-thread'
import { tryBucket } from '@samsa/broker/disk/bucket/check'
import type { Io } from '../command/io.ts'
import { UsageError } from '../errors.ts'
import { loadNodeConfig, type NodeConfigOptions } from './node-config.ts'

export async function tryNodeBucket(options: NodeConfigOptions, { env, signal }: Io) {
  const access = loadNodeConfig(options, env).config.bucket
  if (access === null) {
    throw new UsageError('name a bucket: s3://NAME/PREFIX, a folder, or --config with samsa.bucket')
  }
  const bucket = new BucketThread(access, env)
  // `close` never rejects; it makes the remaining checks fail.
  const stop = () => void bucket.close()
  signal.addEventListener('abort', stop)
  try {
    return { url: access.url, rows: await tryBucket(bucket) }
  } finally {
    signal.removeEventListener('abort', stop)
    await bucket.close()
  }
}
