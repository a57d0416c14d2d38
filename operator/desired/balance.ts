// The broker configs that `spec.rebalance.onLoad` stands for. Pure.

import type { KafkaCluster } from '../resources/kafka-cluster.ts'

/** Empty without the field, so that nodes of any release accept them. */
export function balanceConfigs({ spec }: KafkaCluster): Record<string, string> {
  const { onLoad, throttleBytesPerSecond: throttle } = spec.rebalance ?? {}
  const isThrottled = onLoad === 'Replicas' && throttle !== undefined
  return {
    ...(onLoad !== undefined && { 'samsa.balance.mode': onLoad.toLowerCase() }),
    ...(isThrottled && { 'samsa.balance.throttle.bytes.per.second': String(throttle) }),
  }
}
