// The systems under test, of one node or several, every node a broker and a controller, with an
// empty store: how to lay it out and how to start it.

import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { devProperties, logDirOf } from '@samsa/cli/serve/dev-properties'
import { currentBuild } from '../cli/checkout-build.js'
import { firstResponse } from './first-response.ts'
import { brokerHeap, java, javaArguments } from './java.ts'
import type { SystemName } from './options.ts'
import { type Server, startServer } from './processes.ts'
import { kafkaNodeSettings, samsaNodeSettings, withTls } from './tls-setup.ts'

export interface SystemPaths {
  /** The first node's client port; see `otherPorts`. */
  port: number
  /** Empty at first; the system may lay it out as it likes. */
  dir: string
  nodeFlags: readonly string[]
  /** Samsa's main file; this checkout's by default. */
  main?: string | undefined
  /** One by default. */
  nodes?: number
  /** For clients and between nodes; none by default. */
  hasTls?: boolean
}

interface System {
  title: string
  /** Prepares the store for the measured start. */
  prepare(paths: SystemPaths): Promise<void>
  start(paths: SystemPaths): readonly [Server, ...Server[]]
}

const root = fileURLToPath(new URL('..', import.meta.url))
export const node = join(root, 'node_modules/.bin/node')
/** As in the image. */
export const nodeFlags = ['--expose-gc', '--initial-old-space-size=64']
const clusterId = 'c2Ftc2EtYmVuY2gtMDAwMA'
const host = '127.0.0.1'

/**
 * Deletes the files of deleted topics after a second; a later deletion would disturb another run.
 */
const sharedSettings = ['log.segment.delete.delay.ms=1000']

/** A node's other ports, spaced so that those of a bench's nodes do not collide. */
export function otherPorts(port: number): { grpc: number; controller: number; http: number } {
  return { grpc: port + 100, controller: port + 200, http: port + 300 }
}

const samsa: System = {
  title: 'Samsa',
  async prepare(paths) {
    const { port, dir, nodes = 1 } = paths
    const { grpc, controller, http } = otherPorts(port)
    const ports = { kafkaPort: port, grpcPort: grpc, controllerPort: controller, httpPort: http }
    const keys = paths.hasTls === true ? await samsaNodeSettings(dir, idsOf(paths)) : []
    for (const id of idsOf(paths)) {
      const nodeDir = join(dir, `node-${id}`)
      mkdirSync(nodeDir, { recursive: true })
      const identity = { cluster: { nodes, host, ...ports }, id, logDir: logDirOf(nodeDir) }
      const lines = [devProperties(identity, undefined), ...sharedSettings]
      writeFileSync(
        samsaConfig(paths, id),
        configText(paths, id, { lines, tls: keys[id - 1] ?? [] }),
      )
    }
    // The first start founds the cluster.
    const servers = this.start({ ...paths, nodeFlags: [] })
    await Promise.all(
      servers.map(({ assertRuns }, index) => firstResponse(port + index, assertRuns)),
    )
    for (const server of servers) await server.stop()
  },
  /** Starts the nodes as the container image does. */
  start(paths) {
    return eachNode(paths, (id) => {
      const main = [...nodeFlags, ...paths.nodeFlags, paths.main ?? samsaMain()]
      const args = [...main, 'node', '--config', samsaConfig(paths, id)]
      return startServer(node, args, join(paths.dir, `samsa-${id}.log`))
    })
  },
}

const encrypted: System = {
  title: 'Samsa, encrypted',
  async prepare(paths) {
    await samsa.prepare(paths)
    for (const id of idsOf(paths)) encryptLogs(paths, id)
  },
  start: (paths) => samsa.start(paths),
}

export const systems: Record<SystemName, System> = {
  samsa,
  'samsa-encrypted': encrypted,
  // These differ only by `paths.main`.
  baseline: { ...samsa, title: 'Baseline' },
  'baseline-encrypted': { ...encrypted, title: 'Baseline, encrypted' },

  kafka: {
    title: 'Apache Kafka 4.3.1',
    async prepare(paths) {
      const voters = idsOf(paths).map((id) => `${id}@${controllerOf(paths, id)}:${directoryId(id)}`)
      const cluster = ['--cluster-id', clusterId, '--initial-controllers', voters.join(',')]
      for (const id of idsOf(paths)) {
        const config = kafkaConfig(paths, id)
        mkdirSync(kafkaLogDir(paths, id), { recursive: true })
        writeFileSync(config, kafkaProperties(paths, id))
        await java('kafka.tools.StorageTool', ['format', ...cluster, '--config', config])
      }
    },
    start(paths) {
      return eachNode(paths, (id) => {
        const args = javaArguments(brokerHeap, 'kafka.Kafka', [kafkaConfig(paths, id)])
        return startServer('java', args, join(paths.dir, `kafka-${id}.log`))
      })
    },
  },

  relay: {
    title: 'Naive relay',
    prepare: () => Promise.resolve(),
    start(paths) {
      const { port, dir } = paths
      const from = (first: number) => idsOf(paths).map((id) => first + id - 1)
      return eachNode(paths, (id) => {
        const args = [id - 1, from(port), from(otherPorts(port).grpc), dir].map(String)
        const main = [...nodeFlags, join(root, 'bench/relay.ts')]
        return startServer(node, [...main, ...args], join(dir, `relay-${id}.log`))
      })
    },
  },
}

/** `tls`: the settings for connections between nodes, which are used only with TLS. */
function configText(
  { port, hasTls = false }: SystemPaths,
  id: number,
  { lines, tls }: { lines: readonly string[]; tls: readonly string[] },
): string {
  const text = lines.join('\n')
  return hasTls ? withTls(text, port + id - 1, tls) : `${text}\n`
}

function idsOf({ nodes = 1 }: SystemPaths): number[] {
  return Array.from({ length: nodes }, (_, index) => index + 1)
}

function eachNode(paths: SystemPaths, start: (id: number) => Server): [Server, ...Server[]] {
  const [, ...others] = idsOf(paths)
  return [start(1), ...others.map(start)]
}

let build: string | null = null

/** The build of the checkout as it is at the first call; later edits do not change a bench. */
export function samsaMain(): string {
  build ??= currentBuild(root)
  if (build === null) throw new Error('Samsa cannot be built: npm run build shows why')
  return join(build, 'cli/main.js')
}

export function samsaConfig({ dir }: SystemPaths, id: number): string {
  return join(dir, `node-${id}/server.properties`)
}

/** Configures a node to encrypt its new segments. */
function encryptLogs(paths: SystemPaths, id: number): void {
  const keyFile = join(paths.dir, 'keys')
  writeFileSync(keyFile, `bench = ${Buffer.alloc(32, 'bench').toString('base64')}\n`)
  const settings = ['samsa.log.encryption.enable=true', `samsa.log.encryption.key.file=${keyFile}`]
  appendFileSync(samsaConfig(paths, id), `\n${settings.join('\n')}\n`)
}

function kafkaConfig({ dir }: SystemPaths, id: number): string {
  return join(dir, `kafka-${id}.properties`)
}

function kafkaLogDir({ dir }: SystemPaths, id: number): string {
  return join(dir, `logs-${id}`)
}

function controllerOf({ port }: SystemPaths, id: number): string {
  return `${host}:${otherPorts(port).controller + id - 1}`
}

/** Any 16 bytes will do, as long as they differ. */
function directoryId(id: number): string {
  return Buffer.alloc(16, id).toString('base64url')
}

/** Everything else stays at Kafka's defaults, which are made for three brokers. */
function kafkaProperties(paths: SystemPaths, id: number): string {
  const own = `${host}:${paths.port + id - 1}`
  const controllers = idsOf(paths).map((each) => controllerOf(paths, each))
  const copies = Math.min(3, controllers.length)
  const lines = [
    'process.roles=broker,controller',
    `node.id=${id}`,
    `listeners=PLAINTEXT://${own},CONTROLLER://${controllerOf(paths, id)}`,
    `controller.quorum.bootstrap.servers=${controllers.join(',')}`,
    'controller.listener.names=CONTROLLER',
    `log.dirs=${kafkaLogDir(paths, id)}`,
    `offsets.topic.replication.factor=${copies}`,
    `transaction.state.log.replication.factor=${copies}`,
    `transaction.state.log.min.isr=${Math.max(1, copies - 1)}`,
    `share.coordinator.state.topic.replication.factor=${copies}`,
    `share.coordinator.state.topic.min.isr=${Math.max(1, copies - 1)}`,
    // As in `samsa dev`: the measured consumers do not wait for other members.
    'group.initial.rebalance.delay.ms=0',
    ...sharedSettings,
  ]
  return configText(paths, id, { lines, tls: kafkaNodeSettings })
}
