// Keeps a broker out of a running cluster whose release is too old for a rolling upgrade. The
// controllers of such a cluster would let it in, and its brokers do not know all calls.

import {
  isTooOld,
  metadataLevelFeature,
  nodeBrokersLevel,
  upgradeFromOlder,
} from '@samsa/controller/features'
import type { MetadataImage } from '@samsa/controller/image'
import { Peers } from '@samsa/controller/quorum/peers'
import type { NodeCredentials } from '@samsa/proto/grpc/credentials'
import { ConfigError } from '../config/value.ts'
import { type ChangeServices, untilKnown } from '../protocols/shared/rules/changes.ts'

/** Some sessions of a broker, and an election of the controllers. */
const sessionsMax = 3
const electionMs = 10_000

/**
 * Call before the logs are opened and converted. A cluster that was stopped as a whole still lists
 * its last brokers as running, until the controller misses their sessions.
 */
export async function refuseOlderBrokers(
  services: Pick<ChangeServices, 'controller' | 'timers' | 'metadata'>,
  config: { readonly nodeId: number; readonly brokerSessionTimeoutMs: number },
): Promise<void> {
  const older = () =>
    [...services.metadata().brokers.values()]
      .filter(({ id, fenced, features }) => id !== config.nodeId && !fenced && isTooOld(features))
      .map(({ id }) => id)
  const waitMs = sessionsMax * config.brokerSessionTimeoutMs + electionMs
  if (await untilKnown(services, () => older().length === 0, waitMs)) return
  throw new ConfigError(
    `the brokers ${older().join(', ')} run Samsa 0.3.0 or earlier, and ${upgradeFromOlder}`,
  )
}

/**
 * Call before a further broker of a node registers: the first one raises a level at which earlier
 * controllers stop. The metadata has the features of brokers only, so it asks the controllers. One
 * that does not answer may have left for good, and does not count.
 */
export async function refuseOlderControllers(
  { features, controllers }: MetadataImage,
  credentials: NodeCredentials,
): Promise<void> {
  if ((features.get(metadataLevelFeature) ?? 0) >= nodeBrokersLevel) return
  const peers = new Peers(credentials)
  const responses = Array.from(controllers.values(), async ({ id, endpoints: [address] }) => {
    const response = address && (await peers.describe(address, AbortSignal.timeout(electionMs)))
    return response && response.metadataLevel < nodeBrokersLevel ? [id] : []
  })
  const older = (await Promise.all(responses)).flat()
  if (older.length === 0) return
  throw new ConfigError(
    `a node cannot run several brokers (samsa.brokers) while the controllers ${older.join(', ')} ` +
      'run Samsa 0.4.0: upgrade all nodes first',
  )
}
