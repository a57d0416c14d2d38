// What a broker's start has to do with upgrades: it stays out of a cluster that is too old for a
// rolling one, whose controllers would let it in, and raises the levels that need no decision.

import type { Logger } from '@samsa/base/logger'
import type { Controller } from '@samsa/controller/controller'
import { ControllerError } from '@samsa/controller/errors'
import {
  isTooOld,
  isUpgradeFinalized,
  metadataLevel,
  metadataLevelFeature,
  missingLevels,
  previousRelease,
  upgradeFromOlder,
} from '@samsa/controller/features'
import type { MetadataImage } from '@samsa/controller/image'
import { nodeOf } from '@samsa/proto/node-brokers'
import type { BrokerConfig } from '../config/broker-config.ts'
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
    `the brokers ${older().join(', ')} run a release before ${previousRelease}, and ` +
      upgradeFromOlder,
  )
}

/**
 * Call once the broker is registered, before it serves clients. A single node finalizes its
 * upgrade, by whichever of its brokers registers last. Any other node adds what an active
 * controller of the previous release would leave missing.
 */
export async function raiseLevels(
  controller: Pick<Controller, 'image' | 'updateFeatures'>,
  config: Pick<BrokerConfig, 'nodeId' | 'parentNodeId' | 'finalizesUpgrade'>,
  logger: Logger,
): Promise<void> {
  const image = controller.image()
  if (isUpgradeFinalized(image)) return
  const finalizes = config.finalizesUpgrade && isAlone(image, config.parentNodeId ?? config.nodeId)
  const levels = finalizes ? [[metadataLevelFeature, metadataLevel] as const] : missingLevels(image)
  if (levels.length === 0) return
  const updates = levels.map(([name, maxVersionLevel]) => ({
    name,
    maxVersionLevel,
    upgradeType: 'upgrade' as const,
  }))
  try {
    const [result] = await controller.updateFeatures({ updates, validateOnly: false })
    if (result?.error !== 'NONE') logger.info({ reason: result?.message }, 'no level was raised')
    else if (finalizes) logger.info({}, 'this is the only node: its upgrade is finalized')
  } catch (error) {
    if (!(error instanceof ControllerError)) throw error
    logger.warn({ error }, 'no level was raised')
  }
}

function isAlone({ brokers, controllers }: MetadataImage, nodeId: number): boolean {
  const nodes = [...brokers.values().map(nodeOf), ...controllers.keys()]
  return nodes.every((id) => id === nodeId)
}
