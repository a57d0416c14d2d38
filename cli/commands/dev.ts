// `samsa dev`: runs a development cluster on this machine. A single node runs in this process, to
// save the memory of a second one; several nodes get a process each. They run like `samsa node
// --config`. With --json it runs a test cluster instead: see ../testing/.

import { chmodSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { propertiesText } from '@samsa/base/text'
import { counted } from '@samsa/kafka-client/counted'
import { noSecurity } from '@samsa/kafka-client/security'
import { brokersPerNodeMax } from '@samsa/proto/node-brokers'
import { defineCommand } from '../command/command.ts'
import { type Io, write } from '../command/io.ts'
import { flag, integer, text, type Values, withDefault } from '../command/options.ts'
import { chosenRegistry } from '../command/schema-registry.ts'
import { CommandError, UsageError } from '../errors.ts'
import type { Beside } from '../serve/beside.ts'
import { type DevBucket, hasBucketIn, prepareBucket, withBucket } from '../serve/dev-bucket.ts'
import {
  chooseListeners,
  type DesiredListeners,
  listenerLine,
  listenerRow,
  portOptions,
} from '../serve/dev-listeners.ts'
import {
  brokerPortOffset,
  derivedPorts,
  findFreePort,
  nodesMax,
  portMax,
  portOffsets,
  portsOfNodes,
  upwardPortMax,
  withSidePort,
} from '../serve/dev-ports.ts'
import {
  brokersIn,
  type DevCluster,
  type DevListener,
  devProperties,
  logDirOf,
  nodesOf,
} from '../serve/dev-properties.ts'
import type { AddressRow, DevTerminal } from '../serve/dev-terminal.ts'

const host = '127.0.0.1'
const defaultPort = 9092
const defaultDataDir = './data'
const requestTimeoutMs = 30_000

const devOptions = {
  demo: flag('Fill topics, groups, queues, MQTT devices and schemas with live example data.'),
  nodes: integer('COUNT', 'Nodes of the cluster; if left out, as many as DIR holds, or 1.', {
    min: 1,
    max: nodesMax,
  }),
  brokers: integer(
    'COUNT',
    'Brokers in each node, to use more cores; if left out, as before, or 1.',
    {
      min: 1,
      max: brokersPerNodeMax,
    },
  ),
  port: withDefault(
    integer('PORT', 'Kafka port of the first node; 0 for a free one.', { max: portMax }),
    defaultPort,
  ),
  ...portOptions(portMax),
  dataDir: text('DIR', `Where the nodes keep their data. (default: ${defaultDataDir})`),
  bucket: text('DIR|URL', 'For tiered topics, backups and tables: a folder, or s3://NAME/PREFIX.'),
  restore: flag("Restore the bucket's latest backup into a new data directory."),
  restoreFrom: text('ID', 'The same for one of several clusters (samsa.restore.from).'),
  restoreIgnore: text('ID,...', 'Pass over their backups (samsa.restore.ignored.clusters).'),
  json: flag('Run a new cluster for a test, and print its addresses as one line of JSON.'),
  setup: text('FILE', 'With --json: the topics, users and configs to start with, as JSON.'),
  verbose: flag("With --json: print the nodes' logs to stderr."),
}

export const dev = defineCommand({
  positionals: '',
  options: devOptions,
  notes: `In a terminal it prints its addresses and then warnings and errors; the full log is
in DIR/dev.log. Into a pipe or a file it prints the full log, as JSON lines on stderr.

--demo uses only names that begin with demo. (demo/ in MQTT), and opens AMQP and MQTT on free ports
if they have none. It does not start if one of its topics or queues exists and is not its own.

Node n keeps its data, its server.properties and its pid in DIR/node-n. With P as the
first Kafka port, its ports are P + n - 1 for Kafka; ${portOffsets.grpc} above that for gRPC;
${portOffsets.controller} above for its controller, where there are several nodes;
${portOffsets.http} above for /healthz, /readyz and /metrics. The console for browsers is
${portOffsets.console} above P. If P is above ${upwardPortMax}, these ports are as far below it.
Each further broker of a node has Kafka, gRPC and RocketMQ ports ${brokerPortOffset} above the last.
The first node is the controller; of 3 or 4 nodes the first 3 are, and of more the first 5.
Topics have as many copies as there are nodes, up to 3. A directory that was made with fewer nodes
grows: the new nodes join. To go back to one node, give every topic one replica there,
__consumer_offsets too: samsa partition reassign TOPIC... --brokers 1 --replication-factor 1
--execute; take the others out of the controllers: samsa quorum remove N; stop, and remove their
directories. Records of a partition that was not moved are lost with them.
A node that was killed comes back with: samsa node --config DIR/node-n/server.properties

AMQP, STOMP and the management API accept guest/guest; the other protocols need no log-in.
With another --port they listen only where their options say. Each further node takes the next port
that no protocol has. Web pages need their origin in the broker config
samsa.websocket.allowed.origins, except pages from localhost that use MQTT.

--bucket and --restore are written to each server.properties, and hold for later starts. S3 is
reached by AWS_ENDPOINT_URL, AWS_REGION, AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.

With --json, every protocol is on, there is no console, and the data is in a temporary directory
unless --data-dir names an empty one. With --port 0, all ports are free ones, and many clusters can
run side by side. Lines on stdin such as 'kill 2', 'stop 2' or 'start 1 2' act on those nodes, and
are answered in JSON. The cluster ends on a signal, or when stdin is closed after the start.

Example:
  echo '{"topics": ["orders"]}' > samsa.json
  samsa dev --port 0 --json --setup samsa.json`,
  async run({ options, io }) {
    if (options.json) return await runForTests(options, io)
    if (options.setup !== undefined || options.verbose) {
      throw new UsageError(`${options.verbose ? '--verbose' : '--setup'} works only with --json`)
    }
    const dataDir = resolve(options.dataDir ?? defaultDataDir)
    const nodes = nodesToStart(options.nodes, dataDir)
    const { refuseDataOfKafka } = await import('../serve/kafka-data.ts')
    await refuseDataOfKafka(nodes, dataDir)
    // Checked before writing, as a running node's files must not change.
    const { refuseRunning } = await import('../serve/pid-file.ts')
    for (let id = 1; id <= nodes; id++) await refuseRunning(join(dataDir, `node-${id}`))
    const first = firstProperties(dataDir)
    const brokers = options.brokers?.toString() ?? brokersIn(first ?? '')
    const hasBucket = options.bucket !== undefined || hasBucketIn(first ?? '')
    const cluster = await chooseAddresses({ ...options, brokers, hasBucket }, nodes, io)
    const nodesBefore = first === null ? nodes : nodesOf(first)
    const bucket = prepareBucket({ ...options, nodes, dataDir, first: first ?? '' })
    const prepared = Array.from({ length: nodes }, (_, index) => ({
      id: index + 1,
      configFile: prepareNode(index + 1, cluster, dataDir, bucket),
    }))
    const terminal =
      io.stdoutIsTerminal === true && io.stderrIsTerminal
        ? new (await import('../serve/dev-terminal.ts')).DevTerminal(io, dataDir)
        : undefined
    const output = terminal?.io ?? io
    const hint = nodesBefore < Math.min(3, nodes) ? replicationHint(cluster.kafkaPort, nodes) : null
    const bucketUrl = bucket?.url ?? null
    const beside = () =>
      openServices({ cluster, dataDir, bucketUrl, isDemo: options.demo, terminal }, output)
    // Not in server.properties: an earlier release would refuse to start with the unknown key.
    const overrides = [`samsa.console.url=${consoleUrl(cluster)}`]
    try {
      const [only] = prepared
      if (nodes === 1 && only !== undefined) {
        const { serveNode } = await import('../serve/serve-node.ts')
        const logOutput = terminal?.io.stderr
        return await serveNode(
          { configFile: only.configFile, overrides, beside, logOutput },
          output,
        )
      }
      const { serveCluster } = await import('../serve/serve-cluster.ts')
      const addresses = kafkaAddresses(cluster)
      await serveCluster(prepared, {
        addresses,
        bucket: bucketUrl,
        overrides,
        hint,
        io: output,
        beside,
      })
    } finally {
      terminal?.close()
    }
  },
})

async function runForTests(options: Values<typeof devOptions>, io: Io): Promise<void> {
  if (options.demo) throw new UsageError('--demo does not work with --json: leave one of them out')
  if (options.brokers !== undefined) {
    throw new UsageError('--brokers does not work with --json: leave one of them out')
  }
  const { nodes = 1, port, restore, restoreFrom, restoreIgnore } = options
  checkPortRoom(port, nodes)
  const { serveForTests } = await import('../testing/dev-json.ts')
  const listeners = {
    options,
    takesDefaults: port === defaultPort,
    hasBucket: options.bucket !== undefined,
  }
  await serveForTests(
    { ...options, nodes, listeners, restore: { restore, restoreFrom, restoreIgnore } },
    io,
  )
}

function checkPortRoom(port: number, nodes: number): void {
  if (port + nodes - 1 <= portMax) return
  throw new UsageError(`--port ${port} leaves no ports for ${nodes} nodes`)
}

type Addresses = DevCluster & {
  readonly consolePort: number
  readonly listeners: readonly DevListener[]
}

async function chooseAddresses(
  options: DesiredListeners['options'] &
    Pick<DesiredListeners, 'hasBucket'> &
    Pick<DevCluster, 'brokers'> & { readonly port: number; readonly demo: boolean },
  nodes: number,
  io: Io,
): Promise<Addresses> {
  checkPortRoom(options.port, nodes)
  const takesDefaults = options.port === defaultPort
  const { brokers, hasBucket } = options
  const listeners = await chooseListeners({ options, takesDefaults, hasBucket, host, nodes }, io)
  const steps = Array.from({ length: Number(brokers) || 1 }, (_, at) => at * brokerPortOffset)
  const portsOf = (port: number) =>
    Object.values(derivedPorts(port)).flatMap((first) => steps.map((step) => first + step))
  const reserved = listeners.flatMap((one) =>
    portsOfNodes(one, listeners, nodes).flatMap((port) => withSidePort(one, port)),
  )
  const port = options.port || (await findFreePort({ host, nodes, portsOf, reserved }))
  reserved.push(...portsOf(port))
  for (const protocol of options.demo ? (['amqp', 'mqtt'] as const) : []) {
    const isChosen = listeners.some((one) => one.protocol === protocol)
    if (isChosen || options[`${protocol}Port`] === 0) continue
    const free = await findFreePort({ host, nodes, reserved })
    listeners.push({ protocol, port: free })
    reserved.push(free)
  }
  return { nodes, brokers, host, listeners, ...derivedPorts(port) }
}

function kafkaAddresses({ nodes, kafkaPort }: Addresses): string {
  return Array.from({ length: nodes }, (_, index) => `${host}:${kafkaPort + index}`).join(',')
}

function consoleUrl({ consolePort }: Addresses): string {
  return `http://${host}:${consolePort}/`
}

interface ServiceOptions {
  readonly cluster: Addresses
  readonly dataDir: string
  readonly bucketUrl: string | null
  readonly isDemo: boolean
  readonly terminal: DevTerminal | undefined
}

/** Once the nodes are ready: opens the console, prints the addresses, and starts the demo. */
async function openServices(options: ServiceOptions, io: Io): Promise<Beside> {
  const { cluster, dataDir, bucketUrl, terminal } = options
  const { nodes, listeners } = cluster
  const all = { host, listeners, ids: Array.from({ length: nodes }, (_, index) => index + 1) }
  for (const one of listeners) await write(io.stdout, listenerLine(all, one))
  await write(io.stdout, `grpc: ${host}:${cluster.grpcPort}\n`)
  const console = await openDevConsole(cluster, io)
  const rows: (AddressRow | null)[] = [
    console && ['Console', consoleUrl(cluster)],
    ['Kafka', kafkaAddresses(cluster)],
    ...listeners.map((one) => listenerRow(all, one)),
    ['gRPC', `${host}:${cluster.grpcPort}`],
    ['Metrics', `http://${host}:${cluster.httpPort}/metrics`],
    bucketUrl === null ? null : ['Bucket', bucketUrl],
    ['Data', dataDir],
  ]
  const seconds = (performance.now() / 1000).toFixed(2)
  const what = `${counted(nodes, 'node')}${options.isDemo ? ' with demo data' : ''}`
  await terminal?.printAddresses(
    `samsa ready: ${what}, in ${seconds} s`,
    rows.filter((row) => row !== null),
  )
  const portOf = (protocol: string) => listeners.find((one) => one.protocol === protocol)?.port
  const demo = options.isDemo
    ? (await import('../demo/demo.ts')).startDemo({
        ...cluster,
        amqpPort: portOf('amqp'),
        mqttPort: portOf('mqtt'),
        dataDir,
        warn: (text) => io.stderr.write(`samsa: demo: ${text}\n`),
      })
    : undefined
  return {
    async close() {
      await demo?.close()
      await console?.close()
    },
  }
}

/** Null if it cannot be opened. */
async function openDevConsole(
  { nodes, kafkaPort, consolePort }: Addresses,
  io: Io,
): Promise<Beside | null> {
  const { openConsole } = await import('../serve/serve-console.ts')
  const listen = { host, port: consolePort }
  // All nodes, because the first one may be down when the console is first opened.
  const bootstrap = Array.from({ length: nodes }, (_, index) => ({ host, port: kafkaPort + index }))
  const common = { requestTimeoutMs, security: noSecurity, mechanism: null, signal: io.signal }
  const registry = await chosenRegistry(undefined, { bootstrapServer: host }, io.env ?? {})
  const options = {
    ...common,
    bootstrap,
    isReadOnly: false,
    isWatching: false,
    url: null,
    registry,
  }
  try {
    return await openConsole(listen, options, io)
  } catch (error) {
    // The console is optional, so the cluster keeps running.
    await write(io.stderr, `samsa: no console: ${(error as Error).message}\n`)
    return null
  }
}

function firstProperties(dataDir: string): string | null {
  const file = join(dataDir, 'node-1', 'server.properties')
  return existsSync(file) ? readProperties(file) : null
}

function readProperties(file: string): string {
  try {
    return propertiesText(readFileSync(file))
  } catch (error) {
    throw new CommandError(`cannot read ${file}: ${(error as Error).message}`, 2)
  }
}

/**
 * How to replicate existing data after adding nodes. Internal topics get replicas automatically;
 * other topics keep what was chosen for them, and the cluster keeps the min.insync.replicas that it
 * was founded with.
 */
function replicationHint(port: number, nodes: number): string {
  const target = `--bootstrap-server ${host}:${port}`
  const copies = `samsa partition reassign --missing-replicas --execute ${target}`
  const inSync = `samsa config set --all-brokers min.insync.replicas=2 ${target}`
  return (
    `topics that were there before have as many copies as before. To give them more: ${copies}` +
    (nodes < 3 ? '' : `; to have two in sync for each acknowledged record: ${inSync}`)
  )
}

/** Starting fewer nodes could leave too few controllers or replicas to work. */
function nodesToStart(requested: number | undefined, dataDir: string): number {
  let found = requested ?? 1
  while (existsSync(join(dataDir, `node-${found + 1}`, 'server.properties'))) found++
  if (requested !== undefined && found > requested) {
    throw new UsageError(
      `${dataDir} holds ${found} nodes: start it with --nodes ${found}, or use another --data-dir; ` +
        'samsa dev --help says how to take nodes out',
    )
  }
  return found
}

/** Creates a node's directory and configuration file, and returns the file's path. */
function prepareNode(
  id: number,
  cluster: DevCluster,
  dataDir: string,
  bucket: DevBucket | null,
): string {
  const nodeDir = join(dataDir, `node-${id}`)
  const configFile = join(nodeDir, 'server.properties')
  const existing = existsSync(configFile) ? readProperties(configFile) : undefined
  try {
    mkdirSync(nodeDir, { recursive: true })
    const node = { cluster, id, logDir: logDirOf(nodeDir) }
    const properties = devProperties(node, existing)
    const text = bucket === null ? properties : withBucket(properties, bucket)
    // It may have passwords, or the secret key of a bucket.
    if (existing !== undefined) chmodSync(configFile, 0o600)
    writeFileSync(configFile, text, { mode: 0o600 })
  } catch (error) {
    throw new CommandError(`cannot write to ${nodeDir}: ${(error as Error).message}`, 1)
  }
  return configFile
}
