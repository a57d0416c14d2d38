// The parts of `samsa bucket check` that only S3 has. What cannot be read is unknown, never well.

import { messageOf } from '../messages.ts'
import type { Finding } from '../store.ts'
import { checksumFor } from './checksum.ts'
import { S3Error } from './errors.ts'
import type { Requests } from './requests.ts'

export async function inspectChecksums(
  requests: Requests,
  key: string,
  kind: 'crc32c' | 'md5',
): Promise<Finding> {
  const check = 'checksum'
  const wrong = checksumFor(kind, [Buffer.from('as it was meant')])
  try {
    await requests.run({ what: 'try a wrong checksum', right: 's3:PutObject' }, (client, signal) =>
      client.put(key, [Buffer.from('as it arrived')], wrong, signal),
    )
  } catch (error) {
    const isRefused = error instanceof S3Error && error.status === 400 && !error.isTransient
    if (isRefused) return { check, verdict: 'ok', note: `a wrong ${kind} is refused` }
    return { check, verdict: 'failed', note: messageOf(error) }
  }
  const other = kind === 'md5' ? 'crc32c' : 'md5'
  const fix = `set samsa.bucket.checksum=${other}, or use another server`
  return { check, verdict: 'failed', note: `an upload with a wrong ${kind} was accepted: ${fix}` }
}

export async function inspectVersioning(requests: Requests): Promise<Finding> {
  const check = 'versioning'
  try {
    const { Status } = await requests.run(
      { what: 'read the versioning', right: 's3:GetBucketVersioning' },
      (client, signal) => client.versioning(signal),
    )
    if (Status !== 'Enabled') return { check, verdict: 'ok', note: Status?.toLowerCase() ?? 'off' }
    const fix = 'suspend it, or let a lifecycle rule expire noncurrent versions and delete markers'
    return { check, verdict: 'warning', note: `on, so deleting frees nothing: ${fix}` }
  } catch (error) {
    return { check, verdict: 'unknown', note: messageOf(error) }
  }
}

export async function inspectLifecycle(requests: Requests, prefix: string): Promise<Finding> {
  const check = 'lifecycle'
  const harmless: Finding = { check, verdict: 'ok', note: 'no rule deletes or archives objects' }
  try {
    const { Rules = [] } = await requests.run(
      { what: 'read the lifecycle rules', right: 's3:GetLifecycleConfiguration' },
      (client, signal) => client.lifecycle(signal),
    )
    const harmful = Rules.filter(({ Status, Filter, Prefix, Expiration, Transitions = [] }) => {
      const covered = Filter?.Prefix ?? Filter?.And?.Prefix ?? Prefix ?? ''
      const overlaps = covered.startsWith(prefix) || prefix.startsWith(covered)
      const expires = (Expiration?.Days ?? Expiration?.Date) !== undefined
      const archives = Transitions.some(
        ({ StorageClass }) => StorageClass === 'GLACIER' || StorageClass === 'DEEP_ARCHIVE',
      )
      return Status === 'Enabled' && overlaps && (expires || archives)
    })
    if (harmful.length === 0) return harmless
    const names = harmful.map(({ ID = 'unnamed' }) => ID).join(', ')
    const fix = "keep them off this prefix, and use the topics' retention.ms"
    const note = `rules may delete or archive objects that are in use (${names}): ${fix}`
    return { check, verdict: 'warning', note }
  } catch (error) {
    if (error instanceof S3Error && error.code === 'NoSuchLifecycleConfiguration') return harmless
    return { check, verdict: 'unknown', note: messageOf(error) }
  }
}
