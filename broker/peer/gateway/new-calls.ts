// Whether a node serves the calls that came with this release. A node of 0.4.0 would end its
// stream at a service that it does not know.

import { supportedFeatures } from '@samsa/controller/features'
import type { MetadataImage } from '@samsa/controller/image'
import { BrokerError } from '../../runtime/errors.ts'

/** A release is told by the levels that it supports. */
export function isThisRelease({ brokers }: MetadataImage, nodeId: number): boolean {
  const levels = new Map(brokers.get(nodeId)?.features.map((one) => [one.name, one.maxVersion]))
  return supportedFeatures.every(({ name, maxVersion }) => (levels.get(name) ?? -1) >= maxVersion)
}

export function requireThisRelease(image: MetadataImage, nodeId: number): void {
  if (isThisRelease(image, nodeId)) return
  const text = `node ${nodeId} does not serve this yet: upgrade all nodes`
  throw new BrokerError('BROKER_NOT_AVAILABLE', text)
}
