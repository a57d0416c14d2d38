// The ports in a node's configuration, each with its setting. They are checked before the node
// starts, so that the error for a port in use names the setting.

import { createServer, type Server } from 'node:net'
import type { BrokerConfig } from '@samsa/broker/config/broker-config'
import { isForAnyBroker } from '@samsa/broker/config/node-brokers'
import { listeningHost } from '@samsa/broker/runtime/address'
import { CommandError } from '../errors.ts'

export interface PortUse {
  readonly host: string
  readonly port: number
  readonly setting: string
}

type Ports = Pick<BrokerConfig, 'listeners' | 'controllerListeners' | 'grpcListener' | 'http'>

/** Leaves out ports that the system chooses. */
export function portsOf({ listeners, controllerListeners, grpcListener, http }: Ports): PortUse[] {
  const uses = [...listeners, ...controllerListeners].map(({ listener, host, port }) => {
    return { host, port, setting: `${listener} in listeners` }
  })
  if (grpcListener !== null) uses.push({ ...grpcListener, setting: 'samsa.grpc.listener' })
  if (http !== null) uses.push({ ...http, setting: 'samsa.http.listener' })
  return uses.filter(({ port }) => port !== 0)
}

/** Of the ports that the node's brokers share, each counts once. */
export function portsOfBrokers(brokers: readonly BrokerConfig[]): PortUse[] {
  return brokers.flatMap((one) => {
    if (one.parentNodeId === null) return portsOf(one)
    const listeners = one.listeners.filter(({ listener }) => !isForAnyBroker(one, listener))
    const whose = `for broker ${one.nodeId} (samsa.brokers.port.step)`
    const own = portsOf({ ...one, listeners, http: null })
    return own.map((use) => ({ ...use, setting: `${use.setting} ${whose}` }))
  })
}

/** Throws for the first port that cannot be opened; `choose` tells the user how to set another. */
export async function refuseTakenPorts(uses: readonly PortUse[], choose: string): Promise<void> {
  const [first] = await portProblems(uses, choose)
  if (first !== undefined) throw first
}

/** The ports are open together for a moment, so that the system says which of them collide. */
export async function portProblems(
  uses: readonly PortUse[],
  choose: string,
): Promise<CommandError[]> {
  const shared = sharedPort(uses)
  if (shared !== null) return [shared]
  const problems: CommandError[] = []
  const opened = new Map<PortUse, Server>()
  for (const use of uses) {
    const outcome = await open(use)
    if (outcome instanceof Error) {
      const other = [...opened.keys()].find(({ port }) => port === use.port)
      const collides = other !== undefined && outcome.code === 'EADDRINUSE'
      problems.push(collides ? samePort(other, use) : portError(use, outcome, choose))
    } else opened.set(use, outcome)
  }
  for (const server of opened.values()) await new Promise((closed) => server.close(closed))
  return problems
}

/** Two uses that collide on any machine; null if there are none. */
export function sharedPort(uses: readonly PortUse[]): CommandError | null {
  for (const [index, use] of uses.entries()) {
    const other = uses
      .slice(0, index)
      .find(
        ({ host, port }) => listeningHost(host) === listeningHost(use.host) && port === use.port,
      )
    if (other !== undefined) return samePort(other, use)
  }
  return null
}

function samePort(first: PortUse, { setting, port }: PortUse): CommandError {
  return new CommandError(`${first.setting} and ${setting} have the same port ${port}`, 2)
}

function open({ host, port }: PortUse): Promise<Server | NodeJS.ErrnoException> {
  return new Promise((resolve) => {
    // An open connection would keep the server from closing.
    const server = createServer((early) => early.destroy())
    server.once('error', resolve)
    server.listen({ host: listeningHost(host), port }, () => resolve(server))
  })
}

function portError(use: PortUse, error: NodeJS.ErrnoException, choose: string): CommandError {
  const { host, port, setting } = use
  const address = `${host === '' ? '0.0.0.0' : host}:${port}`
  const cause = { cause: error }
  if (error.code === 'EADDRINUSE') {
    const fix = `stop the process that listens there, or ${choose}`
    return new CommandError(
      `${address} is in use already, which ${setting} asks for; ${fix}`,
      1,
      cause,
    )
  }
  return new CommandError(`${setting}: cannot listen at ${address}: ${error.message}`, 1, cause)
}
