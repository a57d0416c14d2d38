// Limits of share partitions.

/**
 * Runs (ranges of offsets with the same state) in a window: about 100 bytes each, 20 stored.
 * Adjacent finished records are one run, whatever their outcomes. All must fit into one
 * record of the state store, which may have 1 MB.
 */
export const runsMax = 20_000

/** The same for queues, and for groups with order, retry delays or many locks. */
export const largeRunsMax = 400_000

/** Runs and ordered records beyond `runsMax` in all windows of a broker. */
export const spareRunsMax = 1_000_000

/** A smaller heap allows fewer: with its stored copy, a run takes an eighth of this. */
export const heapBytesPerSpareRun = 2_000

/** Redeliveries split runs, too. They go on up to this multiple of a window's limit. */
export const overfullFactor = 1.5

/** A stored run has up to 31 bytes, and redeliveries and locks can double their number. */
export const stateBytesPerRun = 80

/** Stretches of records that wait behind another of their key, as a fraction of the runs. */
export const blockedFractionMax = 1 / 4

/** Keys that one read adds to the order, in one step. */
export const keysPerReadMax = 2_000

/** How far the delivery mark is stored ahead, at least. */
export const markStepRecords = 1_000

/** Members that are stored with a mark, in 37 bytes each. Further ones count as absent. */
export const holdersMax = 1_000

/**
 * How long a worker's locks outlive its connection. `@samsa/client` tries to reconnect six times
 * within it; the jobs of a worker that has crashed wait as long.
 */
export const reconnectGraceMs = 2_000

/** Acknowledgements of a worker that are recognized if it repeats them: about 200 bytes each. */
export const rememberedOutcomesMax = 128

/** Delivery counts have 16 bits, and stay at this. */
export const deliveriesMax = 32_767

/** A queue's head is checked at least this often if it can expire: the wall clock may jump. */
export const headCheckMsMax = 60_000

/** Fewer records than this part of a batch are taken out of its page, which is kept. */
export const narrowedFraction = { plain: 1 / 64, compressed: 1 / 2 }

/** A window's timer visits all its pages; it waits a millisecond for each this many runs. */
export const runsPerTimerMs = 10_000

/** Share partitions of all groups on a broker; about 5 KB each if few records are acquired. */
export const sharePartitionsMax = 100_000

/** Total of the partitions in all share sessions of a broker. */
export const sessionPartitionsMax = 500_000

/** Kafka's limit for member ids, which clients generate. */
export const memberIdLengthMax = 36

/** Delay before a failed load or write of the state, or a failed read of the log, is retried. */
export const retryMs = 1_000

/** Minimum read size, however few records a member asks for: each read has a fixed cost. */
export const readBytesMin = 16 * 1024

/**
 * Maximum read size on a topic with queue.enable, where the group may get only a few of the
 * records.
 */
export const selectedBytesMax = 1024 * 1024

/** A group's filter sees only this many bytes of a header's value. */
export const filteredBytesMax = 1024

/** Urgent records (x-priority above 0) that are tracked ahead of a group, about 8 bytes each. */
export const urgentRecordsMax = 10_000

/** Consecutive reads in which urgent records may overtake the oldest ones. */
export const urgentInRowMax = 15
/** The same in a quorum queue, as in RabbitMQ. */
export const highInRowMax = 2

/** How long after its time to live a new record still reaches a consumer that waits for it. */
export const freshGraceMs = 1_000

/**
 * Attempts to find a deliverable urgent record for one response, two for each priority. Each
 * looks at four times as many records, up to `urgentTriedMax`.
 */
export const urgentTriesMax = 18
export const urgentTriedMax = 1_000

/** Reads of the log that collect the urgent records for one response. */
export const urgentReadsMax = 64

/**
 * Size and number of the reads that look ahead for urgent records before each response: about 2 ms
 * for uncompressed batches.
 */
export const aheadReadBytes = 256 * 1024
export const aheadReadsMax = 8

/** A backlog with at least this many unscanned records is scanned in the background. */
export const backlogRecordsMin = 500

/** Sections of a backlog, of `aheadReadBytes` each, whose next expiry is tracked: 80 bytes each. */
export const expirySectionsMax = 4_000

/** How long they are kept after their last use. */
export const expirySweepKeptMs = 600_000

/** Interval at which groups whose expired records get dead letters are checked for such. */
export const expiryCheckEveryMs = 2_000

/** Trace events for one state change of a run. */
export const tracedPerChangeMax = 500

/**
 * When a group's lag is requested: the time limit for loading the state, and again for finishing
 * expired records.
 */
export const settleMsMax = 1_000

/** Batches within these sizes are decompressed on the event loop: see log/limits.ts. */
export const inlineCompressedBytesMax = 64 * 1024
export const inlineDecompressedBytesMax = 256 * 1024

/** Minimum interval between reports that the state store refuses a share partition. */
export const refusalLogIntervalMs = 60_000

/** Records and bytes in a batch of dead letters, which is built in memory. */
export const deadLettersPerBatchMax = 500
export const deadLetterBytesMax = 1024 * 1024

/** A dead job, whatever its topic's max.message.bytes: it must fit into a message of gRPC. */
export const deadJobBytesMax = 60 * 1024 * 1024

/** Kafka's number of attempts, for groups that prefer losing a dead letter to waiting. */
export const deadLetterAttemptsMax = 5

/** The longest pause between two attempts to write dead letters; the first is `retryMs`. */
export const deadLetterRetryMsMax = 60_000

/** Longest chain of dead letters from one record: a dead letter can be given up, too. */
export const deadLetterHopsMax = 16

/** Groups with counters of their own; beyond that, those of the group idle longest are dropped. */
export const countedGroupsMax = 1_000

/** Minimum interval between a share partition's checks whether its stored state was reset. */
export const storeCheckEveryMs = 1_000

/** Characters of a worker's error in a dead letter, and of all that wait for their letters. */
export const workerErrorLengthMax = 4_096
export const workerErrorsLengthMax = 8 * 1024 * 1024

/** The longest lock or pause that a worker over HTTP may ask for, as in SQS. */
export const requestedMsMax = 12 * 3_600_000
/** A longer pause is stored, also in a group without retry delays, so that it outlasts a leader. */
export const unstoredPauseMsMax = 60_000

/** A rate limit remembers its deliveries in so many groups, and is exact to one part in as many. */
export const rateSlotsMax = 32
/** For how long ahead it stores its deliveries. A new leader may wait that much too long. */
export const rateGrantMs = 1_000
