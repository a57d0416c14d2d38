// Starts Samsa as a user would. A single node without extra configs first starts with `samsa dev`
// and restarts with `samsa node --config`; all other nodes always start with the latter.

import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import {
  brokerPortStep,
  type ClusterPlan,
  listenerConfigs,
  type NodePlan,
  propertiesText,
  type RunningServer,
  readyTimeoutMs,
  replicationConfigs,
  type ServerProgram,
} from './server.ts'
import { ServerProcess } from './server-process.ts'
import { samsaMain } from './target.ts'
import { waitFor } from './wait.ts'

export const nodePath = process.execPath
/** The same flags as `npm start` and the image. */
const nodeFlags = ['--expose-gc', '--initial-old-space-size=64']

// The port offsets of `samsa dev`, except for the controller's: its 15,000 would fall in the
// kernel's ephemeral port range.
const grpcPortOffset = 10_000
export const httpPortOffset = 20_000
const controllerPortOffset = 5_000

export const samsaProgram: ServerProgram = {
  portOffsets: [controllerPortOffset, grpcPortOffset, httpPortOffset],

  async prepare(plan) {
    if (isDev(plan)) return
    await Promise.resolve()
    for (const node of plan.nodes) {
      mkdirSync(node.dir, { recursive: true })
      writeFileSync(configFile(node), propertiesText(settings(node, plan)))
    }
  },

  start(node, plan) {
    const dev = ['dev', '--port', String(node.port), '--data-dir', join(node.dir, '..')]
    const isFirst = !existsSync(configFile(node))
    return startSamsa(node, isFirst && isDev(plan) ? dev : ['node', '--config', configFile(node)])
  },

  logDir(node) {
    const text = readFileSync(configFile(node), 'utf8')
    const first = /^\s*log\.dirs?\s*=\s*(.+?)\s*$/m.exec(text)?.[1]?.split(',')[0]
    if (first === undefined) throw new Error(`${configFile(node)} names no log.dirs`)
    return first
  },

  controllerPort: ({ port }) => port + controllerPortOffset,

  async wipe(node) {
    await Promise.resolve()
    emptyDir(this.logDir(node))
  },
}

function emptyDir(dir: string): void {
  // Keep the folder itself, as a disk may be mounted there.
  for (const name of existsSync(dir) ? readdirSync(dir) : []) {
    rmSync(join(dir, name), { recursive: true, force: true })
  }
}

/** The HTTP port of a node, with its metrics and health. */
export function samsaHttpPort(port: number): number {
  return port + httpPortOffset
}

/** The gRPC port of a node, for replication and the storage API. */
export function samsaGrpcPort(port: number): number {
  return port + grpcPortOffset
}

function isDev({ nodes, brokers, configs }: ClusterPlan): boolean {
  return nodes.length === 1 && brokers === 1 && Object.keys(configs).length === 0
}

function configFile({ dir }: NodePlan): string {
  return join(dir, 'server.properties')
}

function settings(node: NodePlan, plan: ClusterPlan): Record<string, string> {
  const { nodes, configs } = plan
  const { id, host, port, dir, dataDir } = node
  const controller = (one: NodePlan) => `${one.host}:${one.port + controllerPortOffset}`
  const voters = nodes.filter(({ joins }) => !joins)
  return {
    'process.roles': 'broker,controller',
    'node.id': String(id),
    ...listenerConfigs(node, plan, controller(node)),
    'controller.listener.names': 'CONTROLLER',
    ...(node.joins
      ? { 'controller.quorum.bootstrap.servers': voters.map(controller).join(',') }
      : {
          'controller.quorum.voters': voters
            .map((voter) => `${voter.id}@${controller(voter)}`)
            .join(','),
        }),
    'samsa.grpc.listener': `${host}:${port + grpcPortOffset}`,
    // Nodes with their own networks have addresses other than loopback.
    'samsa.nodes.without.tls.enable': 'true',
    ...(needsSecret(node, plan) && { 'samsa.nodes.secret': 'the-secret-of-these-nodes' }),
    'samsa.http.listener': `${host}:${port + httpPortOffset}`,
    'samsa.http.without.authentication.enable': 'true',
    ...(plan.brokers > 1 && {
      'samsa.brokers': String(plan.brokers),
      'samsa.brokers.port.step': String(brokerPortStep),
    }),
    'log.dirs': dataDir ?? join(dir, 'logs'),
    'group.initial.rebalance.delay.ms': '0',
    ...replicationConfigs(voters.length),
    ...configs,
    ...node.configs,
  }
}

/** Older releases do not know the secret, so the tests of upgrades set it themselves. */
function needsSecret(node: NodePlan, plan: ClusterPlan): boolean {
  if (node.main !== undefined) return false
  const configs = { ...listenerConfigs(node, plan, ''), ...plan.configs, ...node.configs }
  return /SASL_|Authorizer|"required"/.test(JSON.stringify(configs))
}

async function startSamsa(node: NodePlan, args: readonly string[]): Promise<RunningServer> {
  const [command = nodePath, ...rest] = [
    ...node.launcher,
    nodePath,
    ...nodeFlags,
    node.main ?? samsaMain,
    ...args,
  ]
  mkdirSync(node.dir, { recursive: true })
  const launched = new ServerProcess(command, rest, join(node.dir, 'samsa.log'), node.env)
  await launched.ready(() => /^samsa ready/m.test(launched.stdout), {
    what: `samsa ${args.join(' ')}`,
    timeoutMs: readyTimeoutMs,
  })
  const pid = nodePid(node, launched.pid)
  return {
    pid,
    async kill9() {
      // `dev` may run the node as a separate process, which must be killed first.
      if (pid !== launched.pid) {
        process.kill(pid, 'SIGKILL')
        await waitFor(() => !isAlive(pid), { what: `node ${pid} to go`, timeoutMs: 10_000 })
      }
      await launched.kill9()
    },
    stop: () => launched.stop(),
  }
}

function nodePid({ dir }: NodePlan, launchedPid: number): number {
  const file = join(dir, 'pid')
  if (!existsSync(file)) return launchedPid
  const pid = Number(readFileSync(file, 'utf8').trim())
  // Never signal a pid from a stale file.
  return Number.isInteger(pid) && pid > 1 && isAlive(pid) ? pid : launchedPid
}

function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0)
    return true
  } catch {
    return false
  }
}
