// The settings of `samsa dev --bucket` and `--restore`. They go among the user's lines of each
// server.properties, and so hold for later starts: tiered records must not lose their bucket.

import { existsSync, mkdirSync, realpathSync } from 'node:fs'
import { basename, dirname, join, resolve, sep } from 'node:path'
import { formatProperties, parseProperties } from '@samsa/broker/config/properties'
import { ConfigError } from '@samsa/broker/config/value'
import { parseBucket } from '@samsa/broker/features/tiering/config'
import { CommandError, UsageError } from '../errors.ts'
import { keyOf, logDirOf } from './dev-properties.ts'

export interface DevBucketOptions {
  readonly bucket: string | undefined
  readonly restore: boolean
  readonly restoreFrom?: string | undefined
  readonly restoreIgnore?: string | undefined
  readonly nodes: number
  readonly dataDir: string
  /** Whether the bucket is meant to be deleted with the data directory. */
  readonly mayBeInside?: boolean
  /** The first node's server.properties; empty if there is none. */
  readonly first: string
}

export interface DevBucket {
  readonly url: string
  /** They replace the user's lines. */
  readonly settings: ReadonlyMap<string, string>
  /** For keys without a line. */
  readonly defaults: ReadonlyMap<string, string>
}

const restoreFrom = 'samsa.restore.from'

/** Null without a bucket. Creates a folder that the command line names, unless it restores. */
export function prepareBucket(options: DevBucketOptions): DevBucket | null {
  try {
    return prepare({ ...options, restore: options.restore || options.restoreFrom !== undefined })
  } catch (error) {
    throw error instanceof ConfigError ? new CommandError(error.message, 2) : error
  }
}

function prepare(options: DevBucketOptions): DevBucket | null {
  const { bucket, restore, nodes, dataDir } = options
  // Other nodes, also those that are added later, need the first node's store.
  const shared = new Map(
    parseProperties(options.first)
      .filter(({ key }) => /^samsa\.(?:bucket|restore)\b/.test(key))
      .map(({ key, value }) => [key, value]),
  )
  if (restore && !shared.has(restoreFrom) && existsSync(logDirOf(join(dataDir, 'node-1')))) {
    throw new UsageError(`${dataDir} holds a cluster: restore into another --data-dir`)
  }
  const url = bucket === undefined ? shared.get('samsa.bucket') : located(bucket, options)
  if (url === undefined || url === '') {
    if (restore) throw new UsageError('--restore needs the --bucket that has the backup')
    return null
  }
  const settings = new Map([['samsa.bucket', url]])
  if (restore) {
    settings.set(restoreFrom, options.restoreFrom || shared.get(restoreFrom) || 'latest')
    settings.set('samsa.restore.brokers', String(nodes))
    // A cluster for development is open to everyone.
    settings.set('samsa.restore.without.authorizer.enable', 'true')
  }
  if (options.restoreIgnore) settings.set('samsa.restore.ignored.clusters', options.restoreIgnore)
  const defaults = new Map([
    // Kafka's defaults would show no effect for minutes.
    ['remote.log.manager.task.interval.ms', '1000'],
    ['log.retention.check.interval.ms', '5000'],
    ...shared,
  ])
  return { url, settings, defaults }
}

export function hasBucketIn(properties: string): boolean {
  return /^\s*samsa\.bucket[ \t]*=[ \t]*\S/m.test(properties)
}

export function withBucket(properties: string, { settings, defaults }: DevBucket): string {
  const kept = properties.split('\n').filter((line) => !settings.has(keyOf(line)))
  const present = new Set(kept.map((line) => keyOf(line.trimStart())))
  const missing = [...defaults].filter(([key]) => !present.has(key))
  return kept.join('\n') + formatProperties(new Map([...missing, ...settings]))
}

function located(bucket: string, { dataDir, restore, mayBeInside }: DevBucketOptions): string {
  if (parseBucket(bucket).kind === 's3') return bucket
  const folder = resolve(bucket)
  if (!mayBeInside && join(real(folder), sep).startsWith(join(real(dataDir), sep))) {
    throw new UsageError(`the bucket would be lost with ${dataDir}: choose a folder outside of it`)
  }
  if (restore && !existsSync(folder)) {
    throw new UsageError(`there is no folder ${folder}: name the --bucket that has the backup`)
  }
  try {
    mkdirSync(folder, { recursive: true })
  } catch (error) {
    throw new CommandError(`cannot create ${folder}: ${(error as Error).message}`, 1)
  }
  return folder
}

/** Resolves the links in the part of a path that exists. */
function real(path: string): string {
  return existsSync(path) ? realpathSync(path) : join(real(dirname(path)), basename(path))
}
