// Whether the cluster's finalized features enable each type of group.

import { groupVersion, shareVersion, streamsVersion } from '@samsa/controller/features'
import type { BrokerServices } from './services.ts'

/** KIP-848 */
export function servesConsumerGroups(services: Pick<BrokerServices, 'metadata'>): boolean {
  return (services.metadata().features.get(groupVersion.name) ?? 0) >= 1
}

/** KIP-1071 */
export function servesStreamsGroups(services: Pick<BrokerServices, 'metadata'>): boolean {
  return (services.metadata().features.get(streamsVersion.name) ?? 0) >= 1
}

/** KIP-932 */
export function servesShareGroups(services: Pick<BrokerServices, 'metadata'>): boolean {
  return (services.metadata().features.get(shareVersion.name) ?? 0) >= 1
}
