// The file that a clean shutdown leaves in a log directory: Kafka's JSON, and the logs that the
// mark does not cover. Other readers ignore that field.

export interface CleanShutdownMarker {
  readonly brokerEpoch: number
  /** Folders of logs that could not be loaded since a crash: they still need their recovery. */
  readonly unrecovered: readonly string[]
}

export function encodeCleanShutdownMarker({
  brokerEpoch,
  unrecovered,
}: CleanShutdownMarker): Buffer {
  const exceptions = unrecovered.length > 0 ? { unrecovered } : {}
  return Buffer.from(JSON.stringify({ version: 0, brokerEpoch, ...exceptions }))
}

export function unrecoveredOf(content: Buffer): ReadonlySet<string> {
  try {
    const { unrecovered } = JSON.parse(content.toString('utf8')) as Partial<CleanShutdownMarker>
    return new Set(unrecovered)
  } catch {
    // An unknown format, such as the empty file of older Kafkas: a clean shutdown of all logs.
    return new Set()
  }
}
