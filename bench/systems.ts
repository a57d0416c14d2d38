// The systems under test, of one node or several, every node a broker and a controller, with an
// empty store: how to lay it out and how to start it.

import { appendFileSync, existsSync, globSync, mkdirSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { devProperties, logDirOf } from '@samsa/cli/serve/dev-properties'
import { firstAnswer } from './first-answer.ts'
import { brokerHeap, java, javaArguments } from './java.ts'
import type { SystemName } from './options.ts'
import { type Server, startServer } from './processes.ts'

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
  title: isBuilt() ? 'Samsa (dist)' : 'Samsa (source)',
  async prepare(paths) {
    warnOfOldBuild()
    const { port, dir, nodes = 1 } = paths
    const { grpc, controller, http } = otherPorts(port)
    const ports = { kafkaPort: port, grpcPort: grpc, controllerPort: controller, httpPort: http }
    for (const id of idsOf(paths)) {
      const nodeDir = join(dir, `node-${id}`)
      mkdirSync(nodeDir, { recursive: true })
      const identity = { cluster: { nodes, host, ...ports }, id, logDir: logDirOf(nodeDir) }
      const lines = [devProperties(identity, undefined), ...sharedSettings]
      writeFileSync(samsaConfig(paths, id), `${lines.join('\n')}\n`)
    }
    // The first start founds the cluster.
    const servers = this.start({ ...paths, nodeFlags: [] })
    await Promise.all(servers.map(({ assertRuns }, index) => firstAnswer(port + index, assertRuns)))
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
}

function idsOf({ nodes = 1 }: SystemPaths): number[] {
  return Array.from({ length: nodes }, (_, index) => index + 1)
}

function eachNode(paths: SystemPaths, start: (id: number) => Server): [Server, ...Server[]] {
  const [, ...others] = idsOf(paths)
  return [start(1), ...others.map(start)]
}

function isBuilt(): boolean {
  return existsSync(join(root, 'dist/cli/main.js'))
}

function warnOfOldBuild(): void {
  if (!isBuilt()) return
  const builtMs = statSync(samsaMain()).mtimeMs
  const sources = globSync('{proto,raft,controller,broker,cli}/**/*.{ts,c}', { cwd: root })
  const changed = sources.find((path) => statSync(join(root, path)).mtimeMs > builtMs)
  if (changed === undefined) return
  console.warn(`warning: this measures dist/, which is older than ${changed}: npm run build`)
}

export function samsaMain(): string {
  return join(root, isBuilt() ? 'dist/cli/main.js' : 'cli/main.ts')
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
  return `${[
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
  ].join('\n')}\n`
}
