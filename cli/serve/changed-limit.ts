// Watches the memory limit of a running node, which Kubernetes, Docker and systemd can change in
// place. V8 fixes a heap's limit at its start, so a node follows a lower limit by starting anew.

import type { Logger } from '@samsa/base/logger'
import type { Timers } from '@samsa/base/timers'
import type { BrokerConfig } from '@samsa/broker/config/broker-config'
import { limitText } from '@samsa/broker/config/memory-budgets'
import { pause } from '@samsa/broker/runtime/pause'

const checkEveryMs = 2_000
/** Heap and buffers are hardly ever full together, so a little less is not worth a restart. */
const toleratedFraction = 0.9
/** The limits of a cluster's nodes change together, so nodes take turns by their ids. */
const turnMs = 30_000
const turnCount = 8

export interface LimitWatchOptions {
  readonly config: Pick<BrokerConfig, 'nodeId' | 'isOnlyController'>
  /** Both are infinite for no limit. */
  readonly inUseBytes: number
  readonly currentBytes: () => number
  /** Why the node would not start under the current limit; null if it would. */
  readonly problem: () => string | null
  readonly timers: Timers
  readonly logger: Logger
}

/** Resolves with true when the node should start anew, and with false when the signal aborts. */
export async function untilLimitFalls(
  options: LimitWatchOptions,
  signal: AbortSignal,
): Promise<boolean> {
  const { config, inUseBytes, currentBytes, problem, timers, logger } = options
  const isTooLow = (bytes: number) => bytes < inUseBytes * toleratedFraction
  const delayMs = config.isOnlyController ? 0 : (config.nodeId % turnCount) * turnMs
  for (let seenBytes = inUseBytes; ;) {
    await pause(timers, checkEveryMs, signal)
    if (signal.aborted) return false
    const bytes = currentBytes()
    if (bytes === seenBytes) continue
    seenBytes = bytes
    const limit = Number.isFinite(bytes) ? limitText(bytes) : 'none'
    if (!isTooLow(bytes)) {
      logger.info(
        { limit },
        'the memory limit has changed: heap and buffers follow at the next start',
      )
      continue
    }
    logger.warn({ limit, delayMs }, 'the memory limit has fallen: the node will start anew')
    await pause(timers, delayMs, signal)
    if (signal.aborted || !isTooLow(currentBytes())) continue
    const reason = problem()
    if (reason === null) return true
    logger.error({ reason }, 'the node cannot follow its memory limit, and may be killed')
  }
}
