// Sends jobs to a queue: at once, with a delay, with a delay and a cancel, and as half messages
// that are committed or rolled back.

import { setTimeout as delay } from 'node:timers/promises'
import type { Cluster } from '@samsa/kafka-client/cluster'
import { Producer } from '@samsa/kafka-client/producer'
import { delayHeaders } from '@samsa/proto/record/delay'
import type { SeededRandom } from '../conformance/random.ts'
import type { History } from './history.ts'

export interface JobProducerOptions {
  readonly history: History
  readonly client: Cluster
  readonly topic: string
  readonly random: SeededRandom
  readonly signal: AbortSignal
}

const plans = ['now', 'later', 'later', 'later', 'cancel', 'commit', 'rollback'] as const
const jobsPerRound = 6
const pauseMs = 200
const delayMsMax = 10_000

/** Runs until the signal aborts. */
export async function produceJobs(options: JobProducerOptions): Promise<void> {
  const { client, topic, signal } = options
  const settings = { topic, acks: 'all', compression: 'none', deliveryTimeoutMs: 60_000 } as const
  let producer: Producer | undefined
  for (let round = 0; !signal.aborted; round++) {
    try {
      producer ??= await Producer.open(client, settings)
      await sendRound(producer, `${topic}:${round}`, options)
    } catch {
      // The remaining jobs of this round get no `jobPromised` event, so they may be lost.
      producer = undefined
    }
    await delay(pauseMs)
  }
}

async function sendRound(producer: Producer, name: string, options: JobProducerOptions) {
  const { history, random } = options
  const send = (job: string, texts: Record<string, string>) => {
    const headers = Object.entries(texts).map(([key, text]) => ({ key, value: Buffer.from(text) }))
    const key = Buffer.from(job)
    producer.add({ key, value: key, headers, timestampMs: undefined, partition: undefined })
  }
  const jobs = Array.from({ length: jobsPerRound }, (_, index) => {
    return { job: `${name}.${index}`, plan: random.pick(plans) }
  })
  for (const { job, plan } of jobs) {
    const isHalf = plan === 'commit' || plan === 'rollback'
    const delayMs = plan === 'now' ? 0 : random.below(delayMsMax)
    history.add({ type: 'jobSent', job, dueAtMs: isHalf ? null : history.nowMs() + delayMs })
    // Not x-delay-ms: a leader whose clock is a day ahead would make the job a day late.
    const later = { [delayHeaders.deliverAt]: String(Date.now() + delayMs) }
    if (isHalf) send(job, { [delayHeaders.half]: job })
    else if (plan === 'now') send(job, { 'x-priority': String(random.below(10)) })
    else send(job, plan === 'cancel' ? { ...later, [delayHeaders.id]: job } : later)
  }
  await producer.flush()
  for (const { job, plan } of jobs) {
    if (plan === 'commit') history.add({ type: 'jobCommitting', job })
    if (plan === 'now' || plan === 'later') history.add({ type: 'jobPromised', job })
    else if (plan === 'cancel') send(job, { [delayHeaders.id]: job, [delayHeaders.cancel]: 'yes' })
    else send(job, { [delayHeaders[plan]]: job })
  }
  await producer.flush()
  for (const { job, plan } of jobs) {
    if (plan === 'commit') history.add({ type: 'jobPromised', job })
    if (plan === 'cancel') history.add({ type: 'jobCancelled', job })
  }
}
