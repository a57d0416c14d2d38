// Generates a light load: pre-encoded requests of one small record each, a few in flight on a few
// connections. Prints its rate and latencies as JSON.
// Run: node bench/light-load.ts REQUESTS RECORD_BYTES TOPIC_ID LEADER_PORT,...

import { produceFrame, quantile, ReadyConnection } from './ready-requests.ts'

const connections = 4
const underWay = 3

const [requestsText, recordBytesText, topicId = '', portsText = ''] = process.argv.slice(2)
const requests = Number(requestsText)
const ports = portsText.split(',').map(Number)
const frames = ports.map((_, partition) =>
  produceFrame(topicId, partition, Number(recordBytesText)),
)
const tookMs = new Float64Array(requests)
let sent = 0
let answered = 0

/** Each connection uses one leader and cycles through that leader's partitions. */
async function load(index: number): Promise<void> {
  const port = ports[index % ports.length] ?? 0
  const own = frames.filter((_, partition) => ports[partition] === port)
  let next = index
  const ended = Promise.withResolvers<void>()
  const advance = (connection: ReadyConnection) => {
    while (connection.underWay < underWay && sent < requests) {
      sent++
      connection.send(own[next++ % own.length] ?? Buffer.alloc(0))
    }
    if (connection.underWay > 0) return
    connection.close()
    ended.resolve()
  }
  const onResponse = (connection: ReadyConnection, ms: number) => {
    tookMs[answered++] = ms
    advance(connection)
  }
  advance(await ReadyConnection.open(port, { onResponse, onError: ended.reject }))
  await ended.promise
}

const startedMs = performance.now()
await Promise.all(Array.from({ length: connections }, (_, index) => load(index)))
const seconds = (performance.now() - startedMs) / 1000
const sorted = tookMs.subarray(0, answered).sort()
const latencyMs = { p50: quantile(sorted, 0.5), p99: quantile(sorted, 0.99) }
console.log(JSON.stringify({ recordsPerSecond: answered / seconds, latencyMs }))
