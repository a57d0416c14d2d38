// Holds back a change of spec.bucket after which brokers would not start, or could not read what
// they have uploaded. Pure.

import type { BucketStatus } from '@samsa/kafka-client/bucket/status'
import { annotationKeys } from '../desired/names.ts'
import type { KafkaCluster } from '../resources/kafka-cluster.ts'

/** 'none': the brokers have no bucket. 'unknown': they did not answer. */
export type BucketReport = BucketStatus | 'none' | 'unknown'

const locationOf = (url: string) => url.split('/').filter(Boolean).join('/')

/** Null if the nodes may get the spec's bucket. */
export function whyBucketStays(
  { metadata, spec: { bucket }, status }: KafkaCluster,
  report: BucketReport,
): string | null {
  const before = status?.bucket
  if (before === undefined || report === 'none') return null
  const key = annotationKeys.acceptBucket
  const accepted = metadata.annotations?.[key]
  const unless = (value: string, why: string) =>
    accepted === value ? null : `${why}, annotate the KafkaCluster ${key}=${value}`
  const isKnown = report !== 'unknown'
  const tiered = isKnown ? report.topics.filter(({ isTiered }) => isTiered) : []
  const needed = isKnown
    ? `nodes keep ${before.url} for tiered topics such as ${tiered[0]?.name}`
    : `nodes keep ${before.url}, as no broker tells whether topics are tiered`
  if (bucket === undefined) {
    if (!isKnown) return unless('none', `${needed}: put spec.bucket back, or if none is`)
    if (tiered.length === 0) return null
    return (
      `${needed}: put spec.bucket back, or give up their records in the bucket by ` +
      'remote.storage.enable=false and remote.log.delete.on.disable=true'
    )
  }
  // A bucket that never worked, as with a misspelled name, has nothing to lose.
  const isEmpty =
    isKnown &&
    report.metadataLagMs === null &&
    report.restoredFrom === null &&
    tiered.every(({ remoteBytes }) => remoteBytes === 0)
  if (isEmpty) return null
  const losesKeys = before.encrypted && bucket.encryption === undefined
  if (locationOf(bucket.url) !== locationOf(before.url) && (!isKnown || tiered.length > 0)) {
    const fix = 'put spec.bucket.url back, or if all objects are copied or lost'
    const why = unless(bucket.url, `${needed}: ${fix}`)
    if (why !== null || !losesKeys) return why
    return 'change spec.bucket.url first, and remove spec.bucket.encryption afterwards'
  }
  if (!losesKeys) return null
  const fix = 'put spec.bucket.encryption back, or to give them up'
  return unless('unencrypted', `the objects in ${before.url} need their keys: ${fix}`)
}
