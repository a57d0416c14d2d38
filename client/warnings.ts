// Warnings about requests that succeed, but probably do not do what the application intends, and
// about trouble that no call reports.

import { delayHeaders } from '@samsa/proto/record/delay'
import type { OutgoingRecord } from './partition-queue.ts'

export interface SamsaWarning {
  readonly code:
    | 'SAMSA_DELAY_IGNORED'
    | 'SAMSA_RECORDS_SKIPPED'
    | 'SAMSA_OFFSET_RESET'
    | 'SAMSA_COMMIT_FAILED'
    | 'SAMSA_TOPIC_MISSING'
    | 'SAMSA_JOB_FAILED'
    | 'SAMSA_JOB_STUCK'
    | 'SAMSA_LOCK_LOST'
    | 'SAMSA_STALLED'
    | 'SAMSA_TLS_FAILED'
  readonly message: string
}

export type Warn = (warning: SamsaWarning) => void

export function emitWarning({ code, message }: SamsaWarning): void {
  process.emitWarning(message, { code })
}

const { delayMs, deliverAt, cancel, half } = delayHeaders
const delaying: ReadonlySet<string> = new Set([delayMs, deliverAt, cancel, half])

/** The name of a header that asks the broker not to deliver the record now. */
export function delayHeaderOf({ headers }: OutgoingRecord): string | undefined {
  for (const { key } of headers) if (delaying.has(key.toLowerCase())) return key
  return undefined
}

export function ignoredDelay(topic: string, header: string): SamsaWarning {
  const message =
    `The topic ${topic} ignores the header ${header}, and delivers such records at once. ` +
    `To delay them, run: samsa config set queue.enable=true --topic ${topic}`
  return { code: 'SAMSA_DELAY_IGNORED', message }
}

export function skippedRecords(group: string, topic: string): SamsaWarning {
  const message =
    `The group ${group} is new to the topic ${topic}, and skips the records that were sent ` +
    `before. To get them, stop the workers and run: samsa group reset ${group} --topic ${topic} ` +
    "--to earliest. A new group gets all records if its share.auto.offset.reset is 'earliest': " +
    'set that first, with client.configureGroup.'
  return { code: 'SAMSA_RECORDS_SKIPPED', message }
}

export function offsetReset(
  { group, topic, partition }: { group: string; topic: string; partition: number },
  reason: string,
): SamsaWarning {
  const message =
    `The log of ${topic}-${partition} no longer has the offset of the group ${group}, which goes ` +
    `on where its option from says, or where the log diverges. ${reason}`
  return { code: 'SAMSA_OFFSET_RESET', message }
}

export function missingTopic(group: string, topic: string): SamsaWarning {
  const message =
    `The topic ${topic} does not exist, so the group ${group} waits for it. Check the name, or ` +
    'create the topic first, with client.createTopic.'
  return { code: 'SAMSA_TOPIC_MISSING', message }
}

export function commitFailed(group: string, reason: string): SamsaWarning {
  const message = `A commit of the group ${group} has failed, so records may come again. ${reason}`
  return { code: 'SAMSA_COMMIT_FAILED', message }
}

export function stalled(who: string, problem: string): SamsaWarning {
  return { code: 'SAMSA_STALLED', message: `${who} gets no records, and keeps trying: ${problem}` }
}

export function tlsFailed(address: string, problem: string): SamsaWarning {
  return { code: 'SAMSA_TLS_FAILED', message: `${address} ${problem}` }
}

export function lockLost(job: string): SamsaWarning {
  const message =
    `${job} has lost its lock, and may run again. The worker was cut off from the brokers, or a ` +
    'handler has blocked the event loop: move such work to a worker thread.'
  return { code: 'SAMSA_LOCK_LOST', message }
}

export function jobStuck(job: string): SamsaWarning {
  const message =
    `${job} has timed out, but its handler still runs, and later jobs of its key wait for that. ` +
    'Pass job.signal on to long operations.'
  return { code: 'SAMSA_JOB_STUCK', message }
}
