// Sends jobs to a queue: at once, with a delay, with a delay and a cancel, and as half messages
// that are committed or rolled back. Also sends the steps of the ordered group.

import { setTimeout as delay } from 'node:timers/promises'
import type { Cluster } from '@samsa/kafka-client/cluster'
import { Producer } from '@samsa/kafka-client/records/producer'
import { delayHeaders } from '@samsa/proto/record/delay'
import type { SeededRandom } from '../conformance/random.ts'
import { type History, valueOf } from './history.ts'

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
const stepsPerRound = 3
const stepKeys = 50

export function produceJobs(options: JobProducerOptions): Promise<void> {
  return inRounds(options, (producer, round) =>
    sendRound(producer, `${options.topic}:${round}`, options),
  )
}

export function produceSteps(options: JobProducerOptions): Promise<void> {
  // A producer has keys of its own, because the last batch of one that gave up may arrive late.
  const firstRounds = new WeakMap<Producer, number>()
  return inRounds(options, async (producer, round) => {
    if (!firstRounds.has(producer)) firstRounds.set(producer, round)
    const key = `${firstRounds.get(producer)}.${options.random.below(stepKeys)}`
    const first = round * stepsPerRound
    const steps = Array.from({ length: stepsPerRound }, (_, index) => valueOf(key, first + index))
    for (const step of steps) {
      const record = { key: Buffer.from(key), value: Buffer.from(step), headers: [] }
      producer.add({ ...record, timestampMs: undefined, partition: undefined })
    }
    await producer.flush()
    for (const step of steps) options.history.add({ type: 'stepPromised', step })
  })
}

/** Runs until the signal aborts. */
async function inRounds(
  options: JobProducerOptions,
  send: (producer: Producer, round: number) => Promise<void>,
): Promise<void> {
  const { client, topic, signal } = options
  const settings = { topic, acks: 'all', compression: 'none', deliveryTimeoutMs: 60_000 } as const
  let producer: Producer | undefined
  for (let round = 0; !signal.aborted; round++) {
    try {
      producer ??= await Producer.open(client, settings)
      await send(producer, round)
    } catch {
      // The rest of this round is not promised, so it may be lost.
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
