// The admin operation `balance.describe`: how busy the brokers are, the traffic of partitions, and
// what the cluster does about it.

export const describeLoadName = 'balance.describe'

/** As its leader has measured it. The rates are per second. */
export interface PartitionTraffic {
  readonly topic: string
  readonly index: number
  readonly writes: number
  readonly writtenBytes: number
  readonly reads: number
  readonly readBytes: number
}

/** The averages of a broker's latest samples. */
export interface MeasuredBroker {
  readonly id: number
  /** The processor time of its main thread, as a fraction of a core. */
  readonly cpuFraction: number
  /** The fraction of time in which that thread had work, also if it waited for a core or a disk. */
  readonly busyFraction: number
  /** Those that it leads, and that had traffic; of very many, the busiest. */
  readonly partitions: readonly PartitionTraffic[]
}

export const balanceStates = [
  'off',
  'calm',
  'watching',
  'waiting',
  'moving',
  'starved',
  'one-partition',
  'no-room',
] as const

export interface BalanceStatus {
  readonly state: (typeof balanceStates)[number]
  /** A sentence that names the fix, if there is one. */
  readonly message: string
}

export interface ClusterLoad {
  readonly brokers: readonly MeasuredBroker[]
  /** Brokers that are up, but gave no stats. */
  readonly unmeasured: readonly number[]
  /** Null if the broker that decides gave none. */
  readonly status: BalanceStatus | null
}
