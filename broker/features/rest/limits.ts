// The limits of the HTTP API. docs/reference/HTTP-API.md states them.

const mebibyte = 1024 * 1024

/** Of any other body than one for Confluent's v2, and of each request within a stream of Confluent's v3. */
export const bodyBytesMax = 4 * mebibyte
export const recordsPerWriteMax = 10_000
/**
 * Of a request to Confluent's v2. Fluent Bit cannot split a chunk: 2 MB of empty lines are 110,000
 * records, and it adds a time and a tag to each.
 */
export const v2BodyBytesMax = 16 * mebibyte
export const v2RecordsMax = 250_000
/** The memory for the name of a member, while its object is rewritten. */
export const nameHeldBytes = 128
/** The memory of a record beyond its part of the body, from its parsing to its result. */
export const recordHeldBytes = 512
export const headersPerRecordMax = 100
export const idempotencyKeyCharsMax = 255
export const groupCharsMax = 255
/** As in @samsa/client. */
export const jobIdCharsMax = 200
export const jsonDepthMax = 512
/** Up to this size, a body that is not JSON is parsed to tell where its mistake is. */
export const explainedJsonBytesMax = 64 * 1024
/** A body that is a stream of requests may last this long. */
export const uploadMsMax = 24 * 60 * 60 * 1000
/** Idempotency keys leave the rest of the memory for producers to Kafka's clients. */
export const keysMemoryFraction = 1 / 2

/** Records of a response, and receipts of a request. */
export const recordsPerPageMax = 1_000
export const recordsPerPageDefault = 100
/** A response is complete when its records have this size. */
export const pageBytes = mebibyte
/** Responses that are read and decoded at a time; they are not yet counted as held memory. */
export const concurrentPagesMax = 64
/** A cursor names each partition, and must fit into the 16 KiB of a request's headers. */
export const partitionsPerReaderMax = 500
export const waitMsMax = 60_000
/** A request that waits for a job asks at least so often. */
export const jobRecheckMs = 3_000
/** An idle stream gets a comment this often, so that proxies keep it open. */
export const heartbeatMs = 15_000
/** Before a client of Server-Sent Events connects again. */
export const reconnectMs = 1_000

/** How long a read waits for a leader, even if it waits for no records. */
export const patienceMs = 10_000
/** Between its attempts. */
export const retryMs = 100
export const lockMsMin = 1_000

/** What a subject's latest version is, and that an id is unknown, is remembered for this long. */
export const subjectKnownMs = 1_000
/** The schema of an id, and the caller's right to it. */
export const schemaKnownMs = 60_000
export const knownSchemasMax = 1_000
export const knownSchemaCharsMax = 8 * mebibyte
/** Of an error's message, which may quote its request. */
export const messageCharsMax = 1_000
