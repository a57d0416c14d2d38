// Limits of MQTT's packets. Their size is limited by the caller of the parser.

/** By the format, also for binary properties. */
export const stringBytesMax = 65_535
/** Of a name or filter: 200 slashes, as in Mosquitto. */
export const levelsMax = 201
/** In one packet. Each takes far more memory than the five bytes that it needs on the wire. */
export const userPropertiesMax = 1_000
export const filtersPerPacketMax = 10_000
