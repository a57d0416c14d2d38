// A producer that is independent of the load: sends one small record every 2 ms to its own topic,
// without waiting for the previous response, and reports the latencies.

import { fileURLToPath } from 'node:url'
import { java } from './java.ts'
import { produceFrame, quantile, ReadyConnection } from './ready-requests.ts'
import type { TopicPlace } from './topics.ts'

const everyMs = 2
const recordBytes = 200

export interface BystanderFigures {
  bystanderP999Ms: number
  bystanderLongestMs: number
}

/** Runs `work` beside the bystander. */
export async function besideBystander(
  place: TopicPlace,
  work: () => Promise<unknown>,
): Promise<BystanderFigures> {
  const sorted = await bystanderTimes(place, work)
  return { bystanderP999Ms: quantile(sorted, 0.999), bystanderLongestMs: sorted.at(-1) ?? 0 }
}

/** Runs `work` beside the bystander; returns the bystander's latencies in milliseconds, sorted. */
export async function bystanderTimes(
  { topicId, leaderPorts }: TopicPlace,
  work: () => Promise<unknown>,
): Promise<Float64Array> {
  const tookMs: number[] = []
  const failed = Promise.withResolvers<never>()
  const drained = Promise.withResolvers<void>()
  let isOver = false
  const onResponse = (connection: ReadyConnection, ms: number) => {
    tookMs.push(ms)
    if (isOver && connection.underWay === 0) drained.resolve()
  }
  const [port = 0] = leaderPorts
  const connection = await ReadyConnection.open(port, { onResponse, onError: failed.reject })
  const frame = produceFrame(topicId, 0, recordBytes)
  const timer = setInterval(() => connection.send(frame), everyMs)
  try {
    await Promise.race([work(), failed.promise])
    clearInterval(timer)
    isOver = true
    if (connection.underWay > 0) await Promise.race([drained.promise, failed.promise])
  } finally {
    clearInterval(timer)
    connection.close()
  }
  return Float64Array.from(tookMs).sort()
}

/**
 * Runs Kafka's Java producer until `endMs`. Resolves with a function that returns the producer's
 * latencies in a given period, sorted.
 */
export async function javaBystander(
  port: number,
  topic: string,
  { endMs, lingerMs }: { readonly endMs: number; readonly lingerMs: number },
): Promise<(fromMs: number, toMs: number) => Float64Array> {
  const program = fileURLToPath(new URL('./SteadyProducer.java', import.meta.url))
  const args = [`127.0.0.1:${port}`, topic, String(Math.ceil(endMs)), String(lingerMs)]
  const output = await java(program, args)
  const failure = /^.*Exception.*$/m.exec(output)
  if (failure !== null) throw new Error(`the bystander failed: ${failure[0]}`)
  const sends = Array.from(output.matchAll(/^(\d+) (\S+)$/gm), ([, atMs, tookMs]) => ({
    atMs: Number(atMs),
    tookMs: Number(tookMs),
  }))
  return (fromMs, toMs) => {
    const within = sends.filter(({ atMs }) => atMs >= fromMs && atMs < toMs)
    return Float64Array.from(within, ({ tookMs }) => tookMs).sort()
  }
}
