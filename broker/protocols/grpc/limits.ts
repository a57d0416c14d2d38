// Limits of the storage API, Samsa's own gRPC API (proto/grpc/storage.proto).

const kibibyte = 1024
const mebibyte = 1024 * kibibyte

/** Size of a request without records, such as a name or a list of partitions. */
export const plainRequestBytesMax = 256 * kibibyte

/** Partitions, topics or appends in a request. */
export const itemsMax = 10_000

/** Headers of a record: the same limit as for the records of a batch. */
export const headersMax = 100_000

/** Records in protobuf form take up to this multiple of the size of a batch. */
export const recordsFormFactor = 4

/** Bytes of pending appends on one stream; beyond this it is not read. */
export const streamAppendBytesMax = 4 * mebibyte

/** Simultaneous readers; others are refused with a retriable error. */
export const readersMax = 4096

/**
 * Members of groups that joined here, and Work streams; refused beyond this, like readers.
 */
export const workersMax = 4096

/** Records that a worker (the caller of a Work stream) may request in advance. */
export const requestedRecordsMax = 10_000

/** Pending acknowledgements of a worker; beyond this its stream is not read. */
export const acknowledgementsMax = 10_000

/** Record bytes in one response: by default, and the largest that a reader may request. */
export const responseBytesDefault = mebibyte
export const responseBytesMax = 16 * mebibyte

/** The smallest share that a reader gets of the memory for responses. */
export const responseBytesMin = 16 * kibibyte

/** Topics in one page of DescribeTopics: by default, and at most. */
export const pageSizeDefault = 1000

/** How long an append waits for replicas: by default, and at most. */
export const appendTimeoutMsDefault = 30_000
export const appendTimeoutMsMax = 600_000

/** Timeout of requests forwarded to another broker. */
export const peerTimeoutMs = 5_000

/** Callers that watch the health of the node. */
export const watchersMax = 1000

/** Open calls on the client listeners of a broker, divided among the users. */
export const callsMax = 16_384

/** Open calls of a connection before its first log-in. Clients assume this many at first. */
export const callsBeforeLogInMax = 100

/** A connection is closed if no call has logged in within this time, as for Kafka's clients. */
export const logInMs = 30_000

/** Credentials that a connection remembers while no call uses them. */
export const idleLogInsMax = 64

export const clientIdCharsMax = 256

/** A request of this size needs no share of the memory: flow control lets as much wait anyway. */
export const smallRequestBytesMax = 64 * kibibyte

/** Time for a larger request to arrive, once it has its memory. */
export const uploadMs = 60_000

/** Bytes that a client may send ahead on all streams of a connection; each has 64 KiB. */
export const connectionWindowBytes = 4 * mebibyte

/** A connection gets no new calls while it has this much unsent. */
export const connectionMebibytesMax = 128

/** Time for a client to read the rest of a call that has ended. */
export const lingerMs = 30_000

/**
 * Time between pings of a client with open calls, and until a silent one is dropped. Long, because
 * an application's work may block its event loop.
 */
export const pingMs = 5_000
export const pingTimeoutMs = 20_000

/** Bytes of responses that another broker may send ahead on a relayed call. */
export const relayWindowBytes = 256 * kibibyte

/**
 * Longest pause between the heartbeats for a member of a consumer group. They stay within the
 * broker, so a rebalance need not wait for the group's interval of seconds.
 */
export const consumerHeartbeatMsMax = 500

/** How long a consumer whose call has broken keeps its partitions, so that it can join again. */
export const rejoinMs = 3_000

/** A UUID. */
export const memberIdCharsMax = 36

/** Time for a consumer to give up partitions: by default, as Kafka's max.poll.interval.ms. */
export const rebalanceTimeoutMsDefault = 300_000
