// The limit that measuring and deciding share.

/** A broker's stats are the averages of this many samples. */
export const samplesPerWindow = 6
