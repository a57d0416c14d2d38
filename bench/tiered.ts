// `npm run bench -- tiered`: what a bucket costs and gains, against MinIO over TLS on this machine.
// Each figure stands beside its counterpart without tiering, from the same run.

import { parseArgs } from 'node:util'
import { GetObjectCommand, paginateListObjectsV2 } from '@aws-sdk/client-s3'
import { forEachLimited } from '@samsa/base/limited-tasks'
import { Admin } from '../test/support/chaos/admin.ts'
import { type Cluster, startCluster } from '../test/support/conformance/cluster.ts'
import { Minio } from '../test/support/conformance/minio.ts'
import { waitFor } from '../test/support/conformance/wait.ts'
import { KafkaClient } from '../test/support/kafka-client.ts'
import { tieredRequests } from '../test/support/tiering/tiered-node.ts'
import { requireJars } from './java.ts'
import { consume, type Load, lightLoad } from './perf-tools.ts'
import { cpuSeconds, memory } from './process-stats.ts'
import { createTopic } from './topics.ts'

const { values, positionals } = parseArgs({
  options: { gigabytes: { type: 'string' }, help: { type: 'boolean' } },
  allowPositionals: true,
})
/** One in each batch, which has the size of a Java producer's. */
const recordBytes = 16 * 1024
const topic = 'bench'
const tiered = { 'remote.storage.enable': 'true', 'segment.bytes': String(64 * 1024 * 1024) }
const untiered = { ...tiered, 'remote.storage.enable': 'false' }
const offDisk = { ...tiered, 'local.retention.bytes': '0' }
const patience = { timeoutMs: 1_800_000, everyMs: 100 }
type Configs = Record<string, string>

async function withCluster<T>(
  { nodes = 1, hasBucket = true },
  work: (cluster: Cluster, minio: Minio) => Promise<T>,
): Promise<T> {
  const minio = await Minio.start({ tls: true })
  try {
    const rounds = { 'log.retention.check.interval.ms': '1000', 'log.segment.delete.delay.ms': '0' }
    const configs = { ...rounds, ...(hasBucket && minio.configs()) }
    const cluster = await startCluster({ kind: 'samsa', nodes, configs })
    try {
      return await work(cluster, minio)
    } finally {
      await cluster.close()
    }
  } finally {
    await minio.close()
  }
}

async function makeLoad({ port, first, nodes }: Cluster, gigabytes: number, configs: Configs) {
  const place = await createTopic(port, topic, { partitions: 6, replicas: nodes.length, configs })
  const records = Math.round((gigabytes * 1e9) / recordBytes / 10) * 10
  return { port, topic, place, records, recordBytes, dir: first.dir } satisfies Load
}

const gigabytesOf = ({ records }: Load) => (records * recordBytes) / 1e9

/** Uploads everything, and waits until none of those bytes is left. */
async function upload({ nodes }: Cluster, left: 'pendingBytes' | 'localBytes'): Promise<void> {
  for (const { port } of nodes) {
    const { client, act, report } = tieredRequests(await KafkaClient.connect({ port }))
    await act({ action: 'records' })
    const isDone = async () =>
      (await report()).topics.find((one) => one.name === topic)?.[left] === 0
    await waitFor(isDone, { what: 'the uploads', ...patience, everyMs: 500 })
    await client.close()
  }
}

async function timed(work: () => Promise<unknown>): Promise<number> {
  const beganMs = performance.now()
  await work()
  return (performance.now() - beganMs) / 1000
}

/** As many at a time as a broker downloads. */
async function downloadAll({ client, bucket: Bucket }: Minio): Promise<void> {
  for await (const { Contents = [] } of paginateListObjectsV2({ client }, { Bucket })) {
    const data = Contents.filter(({ Key }) => Key?.includes('/data-'))
    await forEachLimited(data, 8, async ({ Key }) => {
      const { Body } = await client.send(new GetObjectCommand({ Bucket, Key }))
      await Body?.transformToByteArray()
    })
  }
}

async function cost(gigabytes = 2): Promise<void> {
  const rows = [
    ['without a bucket', false, untiered],
    ['with a bucket, not tiered', true, untiered],
    ['tiered', true, offDisk],
  ] as const
  for (const [name, hasBucket, configs] of rows) {
    await withCluster({ hasBucket }, async (cluster, minio) => {
      const load = await makeLoad(cluster, gigabytes, configs)
      const write = async (records: number) => {
        await lightLoad({ ...load, records })
        if (configs === offDisk) await upload(cluster, 'pendingBytes')
        return cpuSeconds(cluster.pid)
      }
      const [warm, done] = [await write(load.records / 10), await write(load.records)]
      console.log(`produce ${name}: ${((done - warm) / gigabytesOf(load)).toFixed(2)} CPU-s/GB`)
      if (configs !== offDisk) return
      await upload(cluster, 'localBytes')
      const all = { ...load, records: load.records + load.records / 10 }
      const alone = (1000 * gigabytesOf(all)) / (await timed(() => downloadAll(minio)))
      const read = (((await consume(all)).recordsPerSecond ?? Number.NaN) * recordBytes) / 1e6
      const ratio = (read / alone).toFixed(2)
      console.log(`consume: ${read.toFixed(0)} MB/s, ${ratio} times the SDK's ${alone.toFixed(0)}`)
    })
  }
}

/** From when the new process serves: its start takes as long either way. */
async function replace(gigabytes = 5): Promise<void> {
  for (const [name, configs] of Object.entries({ untiered, tiered })) {
    await withCluster({ nodes: 3 }, async (cluster) => {
      await lightLoad(await makeLoad(cluster, gigabytes, configs))
      if (configs === tiered) await upload(cluster, 'pendingBytes')
      const [node, admin] = [cluster.node(3), new Admin(cluster.all)]
      const hasInSync = (count: number) =>
        admin.partitionsWhere(topic, patience.timeoutMs, (all) =>
          all.every(({ isr }) => isr.length === count),
        )
      await node.stop()
      await hasInSync(2)
      await node.wipe()
      const [start, sync] = [await timed(() => node.start()), await timed(() => hasInSync(3))]
      const times = `starts in ${start.toFixed(1)} s, and is in sync ${sync.toFixed(1)} s later`
      console.log(`${gigabytes} GB ${name}: a broker with a new disk ${times}`)
    })
  }
}

/** Of a restarted node that has read the same records from the bucket. */
async function resident(gigabytes = 2): Promise<void> {
  await withCluster({}, async (cluster) => {
    const load = await makeLoad(cluster, gigabytes / 10, { ...offDisk, 'segment.bytes': '1048576' })
    let written = 0
    for (const times of [1, 9]) {
      await lightLoad({ ...load, records: load.records * times })
      await upload(cluster, 'localBytes')
      await cluster.restart()
      await consume(load)
      written += times * gigabytesOf(load)
      const { peakMb } = memory(cluster.pid)
      console.log(`${written.toFixed(1)} GB in segments of 1 MiB: at most ${peakMb.toFixed(0)} MB`)
    }
  })
}

const parts = { cost, replace, memory: resident }
if (values.help || positionals.some((name) => !(name in parts))) {
  console.log(`Usage: npm run bench -- tiered [${Object.keys(parts).join('|')}] [--gigabytes N]`)
} else {
  requireJars()
  for (const [name, run] of Object.entries(parts)) {
    if (positionals.length > 0 && !positionals.includes(name)) continue
    await run(values.gigabytes === undefined ? undefined : Number(values.gigabytes))
  }
}
