// Limits of the network layer: memory and time that one client, or all together, may take.
// Those that follow from the node's memory are in config/memory-budgets.ts.

const KiB = 1024
const MiB = 1024 * KiB

/** A connection's first receive chunk: 10,000 idle connections hold 40 MB. */
export const receiveBytesMin = 4 * KiB
/** Memory allocated for a frame by its announced size alone, before most of it has arrived. */
export const announcedBytesMax = 64 * KiB

/**
 * Receive chunks grow to this while reads fill them. 1 MiB reads cost 0.14 CPU-s per GB against
 * 0.39 for Node's own 64 KiB reads; 4 MiB gained nothing more (2 GB over loopback).
 */
export const receiveBytesMax = MiB

/**
 * If at least this much of a frame is missing, it gets a read of its own; copying less is cheaper.
 */
export const ownReadBytesMin = 16 * KiB

/** Covers a Java producer with default settings that writes to about 16 partitions of a node. */
export const ordinaryFrameBytesMax = 256 * KiB
/**
 * How long a frame may hold memory that others wait for. A megabyte arrives within milliseconds.
 */
export const frameBudgetHeldMaxMs = 1_000
/**
 * Connections closed per event-loop iteration for holding memory too long: each frees its memory,
 * 0.2 ms per megabyte. Beside 500 half-received frames other clients had a p99 of 4.5 ms with one,
 * 7 ms with four.
 */
export const evictionsPerIterationMax = 1

/**
 * How long a client may leave a response unread while memory is short. This is Kafka's default
 * request.timeout.ms, after which the client has given up anyway. Also limits how long the Produce
 * requests of a disconnected client may wait to start.
 */
export const responseTakenMaxMs = 30_000

/** From this part of the budget for unread bytes on, only deliveries up to that size go out. */
export const unreadShortFraction = 2 / 3
export const smallDeliveryBytes = 64 * KiB
/** Then a client that has read nothing for this long is cut off. TCP has repeated a lost packet. */
export const unreadStalledMs = 2_000
export const unreadCheckMs = 250

/** Larger chunks are not pooled. */
export const pooledChunkBytesMax = 16 * MiB

/** Requests of one connection that may be processed at once; only Produce requests overlap. */
export const pipelinedRequestsMax = 8
/**
 * Requests of one connection started per event-loop iteration, so that a thousand of them that
 * arrive together do not delay other connections.
 */
export const requestsPerIterationMax = 8
/** A request that took longer than this ends the connection's work in this iteration, too. */
export const iterationMaxMs = 2
/** Bytes received from one connection per event-loop iteration: some 0.3 ms of copying. */
export const bytesPerIterationMax = MiB

/** A connection with more unsent response bytes than this is not read. */
export const unsentBytesMax = 2 * MiB

/**
 * Bytes of a file that are copied and written the ordinary way when none can be sent directly: that
 * waits for the disk and reports errors.
 */
export const filePieceBytes = 16 * KiB

/** Connections accepted per listener and event-loop iteration: a few milliseconds of work. */
export const acceptsPerIterationMax = 32

/** Parts of a response with files sent per event-loop iteration: the most for `sendSpans`. */
export const partsPerIterationMax = 64

/**
 * Bytes of a response with files sent to one connection per event-loop iteration: as much as
 * Linux buffers for a socket by default, and 0.5 to 1 ms.
 */
export const fileBytesPerIterationMax = 4 * MiB

/** Idle checks per `connections.max.idle.ms`. */
export const idleChecksPerTimeout = 10
export const idleCheckMaxMs = 10_000

/**
 * The longest mute after a response, however large the client's debt: Kafka closes a connection
 * that is not read for that long.
 */
export const muteMaxMs = 600_000
/** Longest delay by a mute of each request that was already received, since it holds memory. */
export const receivedHeldMaxMs = 5_000

/** New connections above the rate limit: how long each may be delayed, and how many at once. */
export const heldConnectionMaxMs = 10_000
export const heldConnectionsMax = 1_000
/** Addresses whose connection rate is tracked. */
export const ratedAddressesMax = 10_000

/** The PROXY header of version 2: those of balancers have some dozen bytes, or a few hundred. */
export const proxyHeaderBytesMax = 4 * KiB
/** As for a TLS handshake. Some balancers send the header only with the client's first bytes. */
export const proxyHeaderMaxMs = 10_000

/** A connection that pushes gets no deliveries while it has this much unsent. */
export const pushedBytesMax = 256 * KiB
/** After this much of its input, 250 messages of 1 KiB, the other connections have their turn. */
export const pushReadBytesMax = 256 * KiB
/** What an unsent answer takes besides its bytes. */
export const responseOverheadBytes = 256
/** Buffers of a write are joined if they are smaller on average: each costs more than its copy. */
export const joinedAverageBytesMax = 512
/** The time to complete its messages, for a connection on whose memory others wait. */
export const arrivalMaxMs = 30_000
/** Time for its client to log in, and to read the last frames. */
export const handshakeTimeoutMs = 30_000
export const closeTimeoutMs = 5_000
/** Without heartbeats, TCP starts to probe a silent client after this time. */
export const probeAfterMs = 60_000

/**
 * The listen backlog of protocols other than Kafka's, whose clients return by the thousand. One
 * that finds it full waits for TCP's backoff, up to minutes. Linux caps it at net.core.somaxconn.
 */
export const fleetBacklogMin = 65_535
