// What a node's HTTP port says about its one or several brokers.

import type { HttpOptions } from '../protocols/metrics-port.ts'
import { joinedMetrics } from '../runtime/joined-metrics.ts'

export interface BrokerReport {
  readonly brokerId: number
  /** Null if it is ready. */
  readonly notReady: string | null
  /** Its process is there, and does not answer. */
  readonly isSilent?: true
  /** As Prometheus text. */
  readonly metrics: string
}

export function nodeStatus(
  own: (withMetrics: boolean) => Promise<BrokerReport>,
  others: ((withMetrics: boolean) => Promise<readonly BrokerReport[]>) | undefined,
): Pick<HttpOptions, 'metrics' | 'notReady' | 'notAlive'> {
  if (others === undefined) {
    return {
      metrics: async () => (await own(true)).metrics,
      notReady: async () => (await own(false)).notReady,
    }
  }
  const reasonOf = (report: BrokerReport | undefined) =>
    report === undefined ? null : `broker ${report.brokerId}: ${report.notReady}`
  return {
    async metrics() {
      const reports = (await Promise.all([own(true), others(true)])).flat()
      return joinedMetrics(reports.map(({ brokerId, metrics }) => [brokerId, metrics]))
    },
    // The operator compares the words of the first broker, which has the controller.
    notReady: async () =>
      (await own(false)).notReady ??
      reasonOf((await others(false)).find(({ notReady }) => notReady !== null)),
    notAlive: async () => reasonOf((await others(false)).find(({ isSilent }) => isSilent)),
  }
}
