// Checks broker epochs. Each process gets a new one when it first registers, so requests of an
// earlier process of the same broker are refused.

import { ControllerError } from './errors.ts'
import type { BrokerId, BrokerImage, MetadataImage } from './image.ts'

/** Returns the broker; throws if `epoch` is not that of its current registration. */
export function checkedEpoch(image: MetadataImage, brokerId: BrokerId, epoch: number): BrokerImage {
  const broker = image.brokers.get(brokerId)
  if (broker?.epoch === epoch) return broker
  throw new ControllerError(
    'STALE_BROKER_EPOCH',
    broker === undefined
      ? `No broker registration found for broker id ${brokerId}`
      : `Expected broker epoch ${broker.epoch}, but got broker epoch ${epoch}`,
  )
}
