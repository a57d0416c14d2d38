// Limits and thresholds of the doctor. docs/operating/doctor.md names them.

const dayMs = 86_400_000

/** For each step of collecting. */
export const defaultTimeoutMs = 10_000
/** Twice the interval in which Kafka's consumers commit by default. */
export const defaultObserveMs = 10_000
export const observeIntervalMs = 1_000

/** Subjects that a finding names, and reasons that a check names; further ones are counted. */
export const subjectsMax = 10
export const reasonsMax = 5
/** Characters of a text from the cluster, such as a group's id or a broker's message. */
export const textLengthMax = 300

/** Of one broker's metrics in a bundle. */
export const metricsBytesMax = 16 * 1024 * 1024

/** Stalled groups whose members are requested at the same time. */
export const concurrentGroupsMax = 100
/** Partitions whose open transactions are requested. */
export const transactionPartitionsMax = 200
/** Kafka's default of transaction.max.timeout.ms: coordinators end all older transactions. */
export const oldTransactionMs = 15 * 60_000

/** A voter that has not fetched from the quorum's leader for this long counts as down. */
export const voterSilenceMs = 10_000

/** Of a core, by a broker's main thread; the default of samsa.balance.busy.percent. */
export const fullCoreFraction = 0.8
/** Another broker needs a core for its main thread, and a part of one for its other threads. */
export const idleCoresMin = 1.5

/** A disk with less free space is a risk, whoever has filled it. */
export const diskFreeFractionMin = 0.05

/** The fractions of the lifetime apply to short-lived certificates, which are renewed late. */
export const certificateWarning = { leftMs: 30 * dayMs, lifetimeFraction: 0.25 }
export const certificateCritical = { leftMs: 7 * dayMs, lifetimeFraction: 0.1 }
