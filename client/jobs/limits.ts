// Limits and defaults of job queues.

export const retriesDefault = 3
/** Far below 32,767, at which the brokers stop counting deliveries. */
export const retriesMax = 10_000
export const backoffMsDefault = 1_000
export const doubledBackoffMsMax = 3_600_000

/** Deliveries beyond the last retry, after which a job that never ends is given up. */
export const interruptionsMax = 20

/** Well below a third of the shortest lock that brokers allow, which is a second. */
export const lockCheckMs = 100

/** A job that is quicker tells of its start only with its end, which halves the reports. */
export const unreportedMsMax = 50
export const reportedIdLengthMax = 1_000
/** A worker takes no more jobs while the brokers have not stored the ends of so many. */
export const unstoredAnswersMax = 2_000

/** How long a broker waits for events. A call that takes twice as long goes to another broker. */
export const eventsWaitMs = 3_000
/** `waitFor` asks so often, for the jobs that end without an event. */
export const recheckMs = 3_000

/** A worker asks for as many jobs as it has lately finished in this time. */
export const prefetchAheadMs = 50
export const prefetchMax = 2_000
/** Jobs that a worker has not begun in this time go to other workers. */
export const prefetchWaitMsMax = 500

/** Jobs with ids that are added in one call. */
export const uniqueJobsMax = 1_000

/** Dead jobs that are sent back, and noted, together. */
export const retriedTogetherMax = 500

/** A parent whose children have not all ended by then fails. Until then the log is kept. */
export const flowWaitMsMax = 30 * 24 * 3_600_000
/** Keeps the ids of children below the limit on ids. */
export const flowDepthMax = 30
