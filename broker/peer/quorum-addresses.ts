// The controller addresses in the configuration.

import type { Address } from '@samsa/proto/address'
import type { BrokerConfig } from '../config/broker-config.ts'
import { parseHostPort } from '../config/checks.ts'

/** controller.quorum.voters, by node id. */
export function staticVoters(config: BrokerConfig): ReadonlyMap<number, Address> {
  const voters = new Map<number, Address>()
  for (const entry of config.controllerQuorumVoters) {
    const [id = '', text = ''] = entry.split('@')
    const address = parseHostPort(text)
    if (address !== null) voters.set(Number(id), address)
  }
  return voters
}

/** controller.quorum.bootstrap.servers */
export function bootstrapServers(config: BrokerConfig): Address[] {
  return config.controllerQuorumBootstrapServers.flatMap((text) => parseHostPort(text) ?? [])
}

/**
 * Whether this node is a controller and no other is configured. Then gRPC need not be loaded until
 * another node connects.
 */
export function isAlone(config: BrokerConfig): boolean {
  const isOwn = ({ host, port }: Address) =>
    config.advertisedControllerListeners.some((own) => own.host === host && own.port === port)
  const isOnlyVoter = staticVoters(config).size <= 1 && bootstrapServers(config).every(isOwn)
  return config.isController && isOnlyVoter
}
