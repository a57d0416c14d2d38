// What the parts of tiering share: the broker's store and metadata, and one log that it leads.

import type { Logger } from '@samsa/base/logger'
import {
  type Backup,
  type RemoteChange,
  type RemoteLog,
  remoteLogKey,
  type Upload,
} from '@samsa/controller/bucket/fields'
import type { bucketMethods } from '@samsa/controller/bucket/methods'
import { nameInBucket } from '@samsa/controller/bucket/name'
import { usesBucket } from '@samsa/controller/bucket/state'
import type { BrokerId, MetadataImage } from '@samsa/controller/image'
import type { ControllerMethods } from '@samsa/controller/methods'
import type { Outcome } from '@samsa/controller/requests'
import { shareStateTopic } from '@samsa/controller/topic-names'
import type { BrokerConfig } from '../../config/broker-config.ts'
import type { InternalTopics } from '../../config/internal-topics.ts'
import type { LocalLog } from '../../log/local-log.ts'
import type { LogConfig } from '../../log/log-config.ts'
import type { DecompressBatch } from '../../log/partition-log.ts'
import { BrokerError } from '../../runtime/errors.ts'
import { folderOf, padded } from './log/formats.ts'
import type { RemoteStore } from './log/remote-store.ts'

/** Returns the record's new value; null if it stays. `restores` counts this one, too. */
export type RestoreLowering = (
  record: { readonly key: Buffer; readonly value: Buffer },
  restore: {
    readonly restores: number
    readonly endOf: (topicPartition: {
      readonly topicId: string
      readonly partition: number
    }) => number
  },
) => Buffer | null

export interface TieringContext {
  readonly nodeId: BrokerId
  readonly store: RemoteStore
  readonly image: () => MetadataImage
  readonly controller: Pick<ControllerMethods, keyof typeof bucketMethods>
  readonly topicConfig: (topic: string) => LogConfig
  readonly internalTopics: InternalTopics
  readonly access: Pick<BrokerConfig, 'isAuthorized' | 'allowEveryoneIfNoAclFound' | 'logIns'>
  /** Random, so that no key is used twice. */
  readonly newId: () => string
  readonly logger: Logger
  /** For a topic in which a protocol stores positions; null for any other. */
  readonly loweringOf?: (topic: string) => Promise<RestoreLowering | null>
  /** Replaces `retiredSilenceMs`, for simulations. */
  readonly silenceMs?: number
}

export type Change = Omit<RemoteChange, 'topicId' | 'partition' | 'leaderEpoch' | 'isLast'>

/** One leadership of a partition. */
export interface LedLog extends TieringContext {
  readonly log: LocalLog
  /** Resolves once the image has the change. After a rejection it may still take effect. */
  readonly commit: (change: Change) => Promise<void>
  /** Throws once the leadership has ended. */
  readonly signal: Pick<AbortSignal, 'throwIfAborted'>
  readonly findDamage: () => Promise<Error | null>
  readonly decompressBatch: DecompressBatch
  /** What the commits of this leadership have dropped from the log, for metrics. */
  readonly dropped: { bytes: number; objects: number }
}

/** A backup stays whole on the disks. */
export type Mode = 'tiered' | 'backup'

type Cluster = Pick<TieringContext, 'image' | 'store'>

export function backsUpAll({ image, store }: Cluster): boolean {
  return usesBucket(image()) && (store.config().backsUpAll ?? image().backup.isOfAllTopics)
}

export function modeOf(
  cluster: Cluster & Pick<TieringContext, 'internalTopics'>,
  topic: string,
  config: LogConfig,
): Mode | null {
  if (config.tiering !== null) return 'tiered'
  const backup = cluster.internalTopics.get(topic)?.backup ?? 'like others'
  if (backup === 'never') return null
  if (backup === 'always' || config.cleanupPolicy.compact) return 'backup'
  const isNeeded = backup === 'like others' ? backsUpAll(cluster) : usesBucket(cluster.image())
  return isNeeded ? 'backup' : null
}

export function stateOf({ image, log }: Pick<LedLog, 'image' | 'log'>): RemoteLog | undefined {
  const { remoteLogs } = image()
  return remoteLogs.size === 0 ? undefined : remoteLogs.get(remoteLogKey(log))
}

/** Nothing below it is left to upload. */
export function uploadedEndOf({ startOffset, endOffset }: RemoteLog): number {
  return Math.max(startOffset, endOffset)
}

/** Whether the disk has deleted records of which the metadata knows no upload. */
export function hasGap(state: RemoteLog, log: LocalLog): boolean {
  return state.isTiered && log.logStartOffset > uploadedEndOf(state)
}

export function isForgotten({ forgotten }: RemoteLog, sequence: number): boolean {
  return forgotten.some(({ from, to }) => from <= sequence && sequence <= to)
}

export function keysFor(led: LedLog, state: RemoteLog, sequence: number) {
  const folder = folderOf(nameInBucket(led.image()), state)
  return (name: string) => `${folder}${name}-${padded(sequence)}-${led.newId()}`
}

/** The prefixes below which a log may have objects. */
export function foldersOf(image: MetadataImage, state: RemoteLog): string[] {
  const clusters = [nameInBucket(image), ...image.backup.formerClusters]
  const folders = [state.folder, ...state.sources]
  return clusters.flatMap((cluster) => folders.map((folder) => folderOf(cluster, { folder })))
}

export function changeOf(state: RemoteLog, upload: Partial<Upload> | null): Change {
  const { isTiered, startOffset, completeAtMs, sequence, manifest, first, epochs } = state
  const { endOffset, bytes, objectCount, maxTimestamp, retainedMs, forgotten, flaws } = state
  const span = { endOffset, bytes, objectCount, maxTimestamp, retainedMs }
  const next = { afterSequence: sequence, sequence: sequence + 1, manifest, first, epochs }
  return {
    isTiered,
    startOffset,
    completeAtMs,
    upload: upload && { ...span, ...next, forgotten, flaws, ...upload },
  }
}

/**
 * Whether records only join this log at its end and leave it at its start, so that a backup never
 * has to be replaced. A restore changes the positions of share groups.
 */
export function isAppendOnly({ config, topic, cleanings }: LocalLog): boolean {
  return !config.cleanupPolicy.compact && cleanings === 0 && topic !== shareStateTopic
}

/** The live broker with the lowest id does the work that belongs to no partition. */
export function isLowestLiveBroker({ image, nodeId }: TieringContext): boolean {
  const live = [...image().brokers.values()].filter(({ fenced }) => !fenced)
  return nodeId === Math.min(...live.map(({ id }) => id))
}

/** Those that decide which records a topic keeps. */
export function topicDefaultsOf({ topicConfig }: TieringContext): Backup['topicDefaults'] {
  // No topic has this name, so it has no configs of its own.
  const { retentionMs, retentionBytes, cleanupPolicy } = topicConfig('')
  const policies = (['compact', 'delete'] as const).filter((policy) => cleanupPolicy[policy])
  return [
    { name: 'retention.ms', value: String(retentionMs) },
    { name: 'retention.bytes', value: String(retentionBytes) },
    { name: 'cleanup.policy', value: policies.join() },
  ]
}

export function protectionOf({
  access,
}: TieringContext): Pick<Backup, 'logIns' | 'deniesByDefault'> {
  const deniesByDefault = access.isAuthorized && !access.allowEveryoneIfNoAclFound
  return { logIns: access.logIns, deniesByDefault }
}

export function orThrow({ error, message }: Outcome): void {
  if (error !== 'NONE') throw new BrokerError(error, message ?? error)
}
