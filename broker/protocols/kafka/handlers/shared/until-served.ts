// Waits for coordinator partitions that this node is about to serve.

import { backoffMs } from '@samsa/base/backoff'
import { timedOut, withTimeout } from '@samsa/base/with-timeout'
import type { CoordinatorPartitions } from '../../../../coordinator/led-partitions.ts'
import { pause } from '../../../../runtime/pause.ts'
import type { Services } from '../../services.ts'

const servedWithinMs = 3_000
const recheckMsMin = 10

/**
 * Spares the client an error and a retry while this node is becoming the coordinator, as it is
 * after a cluster's first request for one.
 */
export async function untilServed(
  name: string,
  led: CoordinatorPartitions,
  keys: readonly string[],
  services: Services,
): Promise<void> {
  const { nodeId, clock, timers } = services
  const isAwaited = (key: string) => {
    const index = led.partitionFor(key)
    const leader = services.metadata().topicsByName.get(name)?.partitions[index]?.leader
    // Another broker may know of a new topic before this one does.
    return (leader === undefined || leader === nodeId) && !led.isServing(index)
  }
  const endMs = clock.monotonicMs() + servedWithinMs
  // Exponential back-off: all clients of a starting node wait here while it loads its state.
  for (let checks = 0; keys.some(isAwaited); checks++) {
    const leftMs = endMs - clock.monotonicMs()
    if (leftMs <= 0) return
    await pause(timers, backoffMs(checks, [recheckMsMin, leftMs]))
  }
}

/**
 * A coordinator learns of a partition only when its log is open, and would list too little.
 * False if one is still being opened after the wait.
 */
export async function untilOpened(name: string, services: Services): Promise<boolean> {
  const topic = services.metadata().topicsByName.get(name)
  if (topic === undefined) return true
  const led = topic.partitions.filter(({ leader }) => leader === services.nodeId)
  // One that fails must not hide the others; its own requests report that.
  const settled = Promise.allSettled(
    led.map(async ({ index }) => services.replicas.find(topic.id, index)?.lead()),
  )
  return (await withTimeout(settled, servedWithinMs, services.timers)) !== timedOut
}
