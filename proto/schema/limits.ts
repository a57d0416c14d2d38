// Limits for schemas and their records. Both are untrusted: a record may name any schema, and hold
// bytes that were not encoded with it.

/** An Avro record may hold `freeValues` values, plus `valuesPerByte` for each of its bytes. */
export const freeValues = 10_000
export const valuesPerByte = 10
/** Of the schema's names in the JSON of one Avro record, which repeats them for each value. */
export const nameCharsMax = 32 * 1024 * 1024
/** Of a record that becomes a row of a table. Those that it lacks count, as they take memory. */
export const rowValuesMax = 250_000
/**
 * A JSON record that is decoded. No limit of a thread can interrupt JSON.parse, whose result may be
 * 30 times as large as its text.
 */
export const jsonRecordBytesMax = 2 * 1024 * 1024
/** Nesting of a record's values. */
export const depthMax = 100
/** Nesting of a schema's JSON. An optional record within a record takes four levels. */
export const schemaDepthMax = 256
/** Messages of one comparison of two schemas. */
export const incompatibilitiesMax = 20
/** Longer decimals are shown as bytes, because converting them is slow. */
export const decimalDigitsMax = 1_000
/** Checking a JSON record may follow `freeRefs` $refs, plus `refsPerByte` for each of its bytes. */
export const freeRefs = 100_000
export const refsPerByte = 10
/** For checking one JSON record on the main thread, if a pattern may backtrack. */
export const backtrackingMsMax = 1_000
