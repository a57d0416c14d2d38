// Keeps a broker out of a running cluster whose release is too old for a rolling upgrade. The
// controllers of such a cluster would let it in, and its brokers do not know all calls.

import { isTooOld, upgradeFromOlder } from '@samsa/controller/features'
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
