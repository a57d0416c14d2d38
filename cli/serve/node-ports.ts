// The ports in a node's configuration, each with its setting. They are checked before the node
// starts, so that the error for a port in use names the setting.

import { createServer } from 'node:net'
import type { BrokerConfig } from '@samsa/broker/config/broker-config'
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

/** Throws for the first port that cannot be opened; `choose` tells the user how to set another. */
export async function refuseTakenPorts(uses: readonly PortUse[], choose: string): Promise<void> {
  for (const [index, use] of uses.entries()) {
    const other = uses
      .slice(0, index)
      .find(({ host, port }) => host === use.host && port === use.port)
    if (other !== undefined) {
      throw new CommandError(
        `${other.setting} and ${use.setting} have the same port ${use.port}`,
        2,
      )
    }
    const error = await problemOf(use)
    if (error !== null) throw portError(use, error, choose)
  }
}

function problemOf({ host, port }: PortUse): Promise<NodeJS.ErrnoException | null> {
  return new Promise((resolve) => {
    const server = createServer()
    server.once('error', resolve)
    server.listen({ host: listeningHost(host), port }, () => void server.close(() => resolve(null)))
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
