// Limits and timeouts of the client.

/**
 * A larger size means that the other side speaks another protocol. Kafka's own limits are well
 * below.
 */
export const responseBytesMax = 256 * 1024 * 1024

export const connectTimeoutMs = 10_000
/** The protocol encodes it as an int32. */
export const requestTimeoutMsMax = 2 ** 31 - 1
/** How long to wait for one broker before also asking the next, where any can answer. */
export const silenceMs = 500
/** How often to ask other brokers whether a silent one is still in the cluster. */
export const goneCheckMs = 1_000

/** Fractions of its lifetime after which a token is renewed, and a session logs in again. */
export const newTokenAfter = 0.8
export const reauthenticateAfter = 0.85
/** Timeout of a token request, and size limit of the response. */
export const tokenTimeoutMs = 10_000
export const tokenResponseBytesMax = 131_072

/** Upper bounds of the first pause between retries, and of any pause; the actual one is random. */
export const backoffFirstMs = 50
export const backoffMaxMs = 1_000

/** Retries that go on longer than this are reported, and then again at this interval. */
export const noticeAfterMs = 2_000
export const noticeIntervalMs = 10_000

/**
 * How long a topic may be unknown before it counts as missing: brokers learn of new topics one
 * after another.
 */
export const newTopicTimeoutMs = 2_000

/**
 * Uncompressed record bytes in one batch, unless a single record is larger; below the default
 * max.message.bytes of 1,048,588.
 */
export const batchBytesMax = 768 * 1024
/** Maximum records in one batch; bounds the memory for empty records. */
export const batchRecordsMax = 50_000
/** Unacknowledged record bytes of all partitions; above this, reading the input pauses. */
export const producerBytesMax = 32 * 1024 * 1024
/** How long to wait for more records for a batch when the input pauses. */
export const lingerMs = 20
/**
 * Minimum interval of a producer's checks for new leaders of partitions that have none and get no
 * records; Kafka's metadata.max.age.ms.
 */
export const leaderlessCheckMs = 300_000
/** Batch bytes in one Produce request. */
export const produceRequestBytesMax = 4 * 1024 * 1024

export const fetchBytesMax = 8 * 1024 * 1024
export const fetchPartitionBytesMax = 1024 * 1024
export const fetchWaitMs = 500
/** A partition whose fetch has taken this long counts as one that cannot be read. */
export const fetchOverdueMs = 5_000
/** Batches that decompress to more than this are refused. */
export const decompressedBytesMax = 256 * 1024 * 1024
/** Maximum offsets of one partition that a ShareFetch response may acquire. */
export const acquiredRecordsMax = 1_000_000
/** No fetch starts while this many chunks (one partition's part of a response) are unread. */
export const fetchesQueuedMax = 2
/** Produce requests in progress at one broker: one being handled, one waiting in the socket. */
export const requestsInFlightMax = 2

/** A group member silent for this long loses its partitions. Kafka's default is 45 s. */
export const sessionTimeoutMs = 10_000
/** Interval of heartbeats, and so the delay until a member learns of a rebalance. */
export const heartbeatIntervalMs = 1_000
/** How long a rebalance waits for a member to join again. */
export const rebalanceTimeoutMs = 30_000
export const commitIntervalMs = 5_000
/** Delay before a share member's second heartbeat; doubles until partitions are assigned. */
export const firstHeartbeatMs = 100
/** Timeout for the last commit of a closing member, and again for leaving. */
export const closeTimeoutMs = 5_000
/** How long a topic being read may be unknown before it counts as deleted. */
export const deletedTopicTimeoutMs = 10_000

/** Partitions in one admin request or response. Kafka's own limit is 2,000. */
export const adminPartitionsMax = 2_000
/** Resources in one request for configs. */
export const configResourcesMax = 500

/** Maximum dead letters in one redrive (about 100 bytes of memory each), and in one batch. */
export const redriveLettersMax = 1_000_000
export const redriveBatchMax = 500

/** Bytes of messages that a redrive collects before it sends them. */
export const redriveBytesMax = 16 * 1024 * 1024

/** Messages whose refusal a redrive reports one by one. */
export const redriveRefusalsMax = 10

/** A broker that is behind is asked again after this: it may lead other partitions by then. */
export const backupAgainMs = 1_000
/** Views that only add the bucket's figures go on without them after this. */
export const bucketTimeoutMs = 10_000
