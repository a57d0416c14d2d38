// The first controllers of a dynamic quorum (KIP-853), in the notation of kafka-storage.sh. They
// become controller.quorum.voters, so they found a cluster only if all their disks are empty.

import { ConfigError } from '../value.ts'
import type { Settings } from './settings.ts'

/** Each disk makes its own directory id: a lost voter must not come back under its old one. */
const entryForm = /^(\d+)@((?:\[[^\]]+\]|[^:@]+):\d+)(?::[\w-]+)?$/

export function addInitialControllers(settings: Settings, text: string): void {
  const voters = text.split(',').map((entry) => {
    const [, id, address] = entryForm.exec(entry.trim()) ?? []
    if (address !== undefined) return { id: Number(id), address }
    throw new ConfigError('Write the initial controllers as ID@HOST:PORT, with commas between them')
  })
  if (settings.list('controller.quorum.voters').length > 0) {
    throw new ConfigError('Give either the initial controllers or controller.quorum.voters')
  }
  const serversKey = 'controller.quorum.bootstrap.servers'
  const servers = settings.list(serversKey)
  const own = voters.find(({ id }) => id === Number(settings.get('node.id')))
  if (own === undefined) {
    const all = new Set([...servers, ...voters.map(({ address }) => address)])
    return settings.set(serversKey, { text: [...all].join(',') })
  }
  if (voters.length === 1 && servers.some((server) => server !== own.address)) {
    throw new ConfigError(
      `This node is the only initial controller, but ${serversKey} has other addresses than ` +
        `${own.address}: on an empty disk it would found a second cluster. Name all as initial ` +
        'controllers, or none if the cluster exists',
    )
  }
  const listed = voters.map(({ id, address }) => `${id}@${address}`)
  settings.set('controller.quorum.voters', { text: listed.join(',') })
}
