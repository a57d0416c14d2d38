// Limits for registry responses and decoded records. Both are untrusted: a record may name any
// schema, and hold bytes that were not encoded with it.

export const registryTimeoutMs = 5_000
/** Size of one response: a schema with its metadata. */
export const answerBytesMax = 2 * 1024 * 1024
/** Direct and indirect references of one schema. */
export const referencesMax = 100
/** Schemas in the cache. */
export const schemasMax = 200
/** How long a failure to load a schema is cached. */
export const failureKeptMs = 10_000

/** An Avro record may hold `freeValues` values, plus `valuesPerByte` for each of its bytes. */
export const freeValues = 10_000
export const valuesPerByte = 10
export const depthMax = 100
