// Limits of client telemetry, since clients control how much they send.

/** Tracked client instances, as in Kafka; beyond this, the least recently active is removed. */
export const instancesMax = 16_384
/** An instance without requests is removed after this time, or three push intervals if longer. */
export const instanceSilenceMsMin = 60_000
/** Interval at which expired instances and series are removed. */
export const sweepIntervalMs = 10_000

/** Series of one client: a Java consumer of a hundred partitions pushes some 700. */
export const seriesPerClientMax = 2_000
/** Series of all clients: about 10 MB. */
export const seriesMax = 20_000
/** Data points in one push; a push of 1 MiB holds some 20,000. */
export const pointsPerPushMax = 20_000
/** Labels of a series, besides those of its client. */
export const labelsMax = 16
export const nameCharsMax = 200
export const labelCharsMax = 256
