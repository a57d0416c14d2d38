// Runs a benchmark on a topic that exists (docs/operating/benchmarking.md). One process produces
// and consumes, so both ends of a latency are read from one clock.

import { type EventLoopUtilization, monitorEventLoopDelay, performance } from 'node:perf_hooks'
import { setInterval, setTimeout } from '@samsa/base/timers'
import type { Cluster, Topic } from '@samsa/kafka-client/cluster'
import { KafkaError, StoppedError, throwIfError } from '@samsa/kafka-client/errors'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { Payload } from './payload.ts'
import { Receiver } from './receiver.ts'
import { Schedule } from './schedule.ts'
import { Sender } from './sender.ts'
import type { BenchResult, BenchSettings, Measurement } from './types.ts'
import { warningsOf } from './warnings.ts'

const timerIntervalMs = 10
/** How long the last responses and records are awaited when the user has stopped the run. */
const stopTimeoutMs = 2_000
/** The consumer gives up on missing records after this time without any. */
const consumerSilenceMs = 10_000
const progressIntervalMs = 1_000

export interface Progress {
  /** Negative during the warm-up. */
  readonly elapsedMs: number
  readonly producedRecords: number
  readonly consumedRecords: number | null
}

export interface RunOptions {
  readonly topic: string
  readonly settings: BenchSettings
  /** Ends the run early, with the result so far. It must not be the cluster's own signal. */
  readonly stop: AbortSignal
  readonly onProgress: (progress: Progress) => void
}

export async function runBench(cluster: Cluster, options: RunOptions): Promise<BenchResult> {
  const { settings } = options
  const [topic] = await cluster.retrying(() => cluster.refresh([options.topic]))
  if (topic === undefined) {
    throw new KafkaError(errorCodes.UNKNOWN_TOPIC_OR_PARTITION, `topic ${options.topic}`)
  }
  const producer = settings.acks === 'all' ? await initProducer(cluster) : noProducer
  const receiver = settings.consumes ? await Receiver.open(cluster, topic.name) : null
  const measurement = await measure(cluster, options, { topic, producer, receiver })
  const replicas = topic.partitions[0]?.replicas.length ?? 0
  return {
    topic: { name: topic.name, partitions: topic.partitions.length, replicas },
    settings,
    ...measurement,
    warnings: warningsOf(settings, measurement),
  }
}

const noProducer = { producerId: -1, producerEpoch: -1 }

async function initProducer(cluster: Cluster): Promise<typeof noProducer> {
  return await cluster.retrying(async () => {
    const body = { transactionalId: null, transactionTimeoutMs: 60_000 }
    const { response } = await cluster.toAny('initProducerId', body)
    throwIfError(response.errorCode, 'idempotent producer')
    return { producerId: response.producerId, producerEpoch: response.producerEpoch }
  })
}

interface Prepared {
  readonly topic: Topic
  readonly producer: typeof noProducer
  readonly receiver: Receiver | null
}

async function measure(
  cluster: Cluster,
  { settings, stop, onProgress }: RunOptions,
  { topic, producer, receiver }: Prepared,
): Promise<Measurement> {
  const { rate, warmUpMs, durationMs, recordBytes } = settings
  const payload = new Payload(recordBytes)
  const schedule =
    rate === null ? null : new Schedule({ ...settings, rate }, topic.partitions.length)
  const startMs = performance.now() + warmUpMs
  const nowMs = () => performance.now() - startMs
  const sender = new Sender(cluster, { ...producer, topic, settings, schedule, payload, nowMs })
  const load = new ToolLoad()
  const report = () => {
    const consumedRecords = receiver?.meter.count ?? null
    onProgress({ elapsedMs: nowMs(), producedRecords: sender.meter.count, consumedRecords })
  }
  const timers = [setTimeout(() => load.start(), warmUpMs), setInterval(report, progressIntervalMs)]
  let stoppedMs = Infinity
  const onStop = () => {
    stoppedMs = nowMs()
    sender.stop()
    timers.push(setTimeout(() => sender.close(), stopTimeoutMs))
  }
  if (stop.aborted) onStop()
  else stop.addEventListener('abort', onStop, { once: true })
  const receiving = receiver?.run(payload, nowMs)
  // The error is thrown where `receiving` is awaited.
  receiving?.catch(() => sender.close())
  try {
    await sender.run()
    const tool = load.stop()
    const sentMs = nowMs()
    receiver?.continueWhile(
      (silentMs) =>
        receiver.meter.count < sender.meter.count &&
        Math.min(silentMs, nowMs() - sentMs) < consumerSilenceMs &&
        nowMs() < stoppedMs + stopTimeoutMs,
    )
    await receiving
    if (stoppedMs <= 0) throw new StoppedError()
    const span = { measuredMs: Math.ceil(Math.min(durationMs, stoppedMs)), recordBytes }
    const produced = sender.meter.flow(span)
    return {
      measuredMs: span.measuredMs,
      isInterrupted: stop.aborted,
      produced: settings.acks === '0' ? { ...produced, latencyMs: null } : produced,
      consumed: receiver?.meter.flow(span) ?? null,
      unsentRecords: Math.max(0, (schedule?.measuredDue(stoppedMs) ?? 0) - produced.records),
      retriedBatches: sender.retriedBatches,
      tool,
    }
  } finally {
    stop.removeEventListener('abort', onStop)
    for (const timer of timers) clearTimeout(timer)
    sender.close()
    load.stop()
    receiver?.continueWhile(() => false)
  }
}

/** The load of the benchmark's own thread, which must not pass for the cluster's slowness. */
class ToolLoad {
  readonly #delays = monitorEventLoopDelay({ resolution: timerIntervalMs })
  #before: EventLoopUtilization = performance.eventLoopUtilization()

  start(): void {
    this.#before = performance.eventLoopUtilization()
    this.#delays.enable()
  }

  stop(): Measurement['tool'] {
    this.#delays.disable()
    const { utilization } = performance.eventLoopUtilization(this.#before)
    // The histogram has the intervals between timers, in nanoseconds.
    const delayMs = Math.max(0, this.#delays.percentile(99) / 1e6 - timerIntervalMs)
    return {
      busyFraction: Math.round((utilization || 0) * 100) / 100,
      timerDelayP99Ms: Math.round(delayMs * 10) / 10,
    }
  }
}
