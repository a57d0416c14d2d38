// Whether a node serves the calls that came after release 0.3.0. A node of that release would end
// its stream at a service that it does not know.

import { placementVersion, supportedFeatures } from '@samsa/controller/features'
import type { MetadataImage } from '@samsa/controller/image'
import { BrokerError } from '../../runtime/errors.ts'

export function hasNewCalls({ brokers }: MetadataImage, nodeId: number): boolean {
  // That feature came with the same release as these calls.
  return brokers.get(nodeId)?.features.some(({ name }) => name === placementVersion.name) === true
}

export function requireNewCalls(image: MetadataImage, nodeId: number): void {
  if (!hasNewCalls(image, nodeId)) throw notServed(nodeId)
}

/** A release is told by the levels that it supports. */
export function isThisRelease({ brokers }: MetadataImage, nodeId: number): boolean {
  const levels = new Map(brokers.get(nodeId)?.features.map((one) => [one.name, one.maxVersion]))
  return supportedFeatures.every(({ name, maxVersion }) => (levels.get(name) ?? -1) >= maxVersion)
}

/** For a call that came with this release. */
export function requireThisRelease(image: MetadataImage, nodeId: number): void {
  if (!isThisRelease(image, nodeId)) throw notServed(nodeId)
}

function notServed(nodeId: number): BrokerError {
  const text = `node ${nodeId} leads the partition, and does not serve this yet: upgrade all nodes`
  return new BrokerError('BROKER_NOT_AVAILABLE', text)
}
