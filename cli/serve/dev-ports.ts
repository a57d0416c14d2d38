// The ports that `samsa dev` derives from its Kafka port, and the search for free ones.

import { type AddressInfo, createServer } from 'node:net'
import { vipPortsBelow } from '@samsa/proto/address'
import { CommandError } from '../errors.ts'
import { portProblems } from './node-ports.ts'

export const portOffsets = { console: 5_000, grpc: 10_000, controller: 15_000, http: 20_000 }
export const nodesMax = 100
/** From one broker of a node to the next, so that the ports of all nodes fit between them. */
export const brokerPortOffset = nodesMax
export const portMax = 65_535
/** Above this Kafka port, the derived ports would not exist, so they are as far below it. */
export const upwardPortMax = portMax - portOffsets.http - (nodesMax - 1)

const attemptsMax = 50

/** Of the first node; node n uses ports n - 1 higher. */
export function derivedPorts(kafkaPort: number) {
  const sign = kafkaPort > upwardPortMax ? -1 : 1
  return {
    kafkaPort,
    consolePort: kafkaPort + sign * portOffsets.console,
    grpcPort: kafkaPort + sign * portOffsets.grpc,
    controllerPort: kafkaPort + sign * portOffsets.controller,
    httpPort: kafkaPort + sign * portOffsets.http,
  }
}

interface FirstPort {
  readonly protocol?: string
  readonly port: number
  readonly hasNoSidePort?: true
}

/** All that a listener at this port opens. */
export function withSidePort({ protocol, hasNoSidePort }: FirstPort, port: number): number[] {
  return protocol === 'rocketmq' && !hasNoSidePort ? [port, port - vipPortsBelow] : [port]
}

/**
 * The ports of nodes 1 to `nodes` for one of the listeners, which have the ports of node 1. Each
 * further node takes the next port that no listener has, so 8081 and 8082 are followed by 8083
 * and 8084. A node's ports do not depend on how many nodes come after it.
 */
export function portsOfNodes(
  listener: FirstPort,
  all: readonly FirstPort[],
  nodes: number,
): number[] {
  const rows = new Map(all.map((one) => [one, [one.port]]))
  const taken = new Set(all.flatMap((one) => withSidePort(one, one.port)))
  for (let id = 2; id <= nodes; id++) {
    for (const [one, row] of rows) {
      let port = row.at(-1) ?? 0
      while (withSidePort(one, port).some((needed) => taken.has(needed))) port++
      for (const needed of withSidePort(one, port)) taken.add(needed)
      row.push(port)
    }
  }
  return rows.get(listener) ?? []
}

export interface FreePortOptions {
  readonly host: string
  readonly nodes: number
  /** The first node's ports that come with a candidate. */
  readonly portsOf?: (candidate: number) => readonly number[]
  /** Chosen for something else, and not open yet. */
  readonly reserved?: readonly number[]
}

/** A port that the system offers, and with which the ports of all nodes are free. */
export async function findFreePort(options: FreePortOptions): Promise<number> {
  const { host, nodes, portsOf = (port) => [port], reserved = [] } = options
  const ofAllNodes = (first: number) => Array.from({ length: nodes }, (_, index) => first + index)
  const taken = new Set(reserved.flatMap(ofAllNodes))
  for (let attempt = 0; attempt < attemptsMax; attempt++) {
    const candidate = await offeredPort(host)
    const ports = portsOf(candidate).flatMap(ofAllNodes)
    if (ports.some((port) => port > portMax || taken.has(port))) continue
    const uses = ports.map((port) => ({ host, port, setting: 'samsa dev' }))
    if ((await portProblems(uses, '')).length === 0) return candidate
  }
  throw new CommandError(`no free ports were found for ${nodes} nodes: name a port`)
}

function offeredPort(host: string): Promise<number> {
  return new Promise((resolve, reject) => {
    const server = createServer((early) => early.destroy()).once('error', reject)
    server.listen({ host, port: 0 }, () => {
      const { port } = server.address() as AddressInfo
      server.close(() => resolve(port))
    })
  })
}
