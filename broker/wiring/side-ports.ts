// Opens the further ports that the clients of some protocols derive from a listener's port. No
// config names them, so they give way: to every port of this node, to those of other brokers on the
// same host, and to other programs.

import { SerialTasks } from '@samsa/base/limited-tasks'
import type { MetadataImage } from '@samsa/controller/image'
import type { BoundServer } from '../network/accept.ts'
import type { ListenerOptions, NetworkServer } from '../network/server.ts'
import type { BrokerParts } from './parts.ts'

export interface SidePort {
  readonly listener: ListenerOptions
  readonly port: number
}

/** Call once all other ports of the node are open. Resolves with the function that closes them. */
export async function keepSidePorts(
  { client, image, logger, staticConfig }: BrokerParts,
  server: NetworkServer,
  wanted: readonly SidePort[],
): Promise<() => Promise<void>> {
  /** Null for one that could not be opened. */
  const opened = new Map<SidePort, BoundServer | null>()
  const owners = new Map<SidePort, number | undefined>()
  const tasks = new SerialTasks()
  const warn = ({ listener, port }: SidePort, reason: string) =>
    logger.warn(
      { listener: listener.name, port, reason },
      'clients that use this second port of a listener cannot connect: move the listener',
    )
  const update = async (side: SidePort) => {
    const owner = ownerOf(image(), staticConfig.nodeId, side.port)
    if (owner !== undefined) {
      if (owner !== owners.get(side)) warn(side, `the port is one of broker ${owner}`)
      opened.get(side)?.stop()
      opened.delete(side)
    } else if (!opened.has(side)) {
      const bound = await server.openSidePort(side.listener, side.port).catch((error: Error) => {
        warn(side, error.message)
        return null
      })
      opened.set(side, bound)
    }
    owners.set(side, owner)
  }
  const updateAll = () => tasks.run(() => Promise.all(wanted.map(update)))
  let { brokers } = image()
  const unsubscribe = client.subscribe(() => {
    if (wanted.length === 0 || brokers === image().brokers) return
    brokers = image().brokers
    // It never rejects.
    void updateAll()
  })
  await updateAll()
  return () => {
    unsubscribe()
    return tasks.run(() => Promise.resolve(opened.forEach((bound) => bound?.stop())))
  }
}

/** A broker that is down counts, too: it could not start again. */
function ownerOf({ brokers }: MetadataImage, nodeId: number, port: number): number | undefined {
  const hosts = new Set(brokers.get(nodeId)?.endpoints.map(({ host }) => host))
  return [...brokers.values()].find(
    ({ id, endpoints }) =>
      id !== nodeId && endpoints.some((one) => one.port === port && hosts.has(one.host)),
  )?.id
}
