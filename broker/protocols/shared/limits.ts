// The limits of http-server.ts, for each API.

/** For the headers of a request; the body, too, may take `requestTimeoutMs`. */
export const headersTimeoutMs = 10_000
export const requestTimeoutMs = 60_000
/** How often those two are checked. */
export const timeoutCheckMs = 5_000
/** Without a byte in either direction, as with a client that does not read its response. */
export const idleMsMax = 120_000
/**
 * Between requests. A load balancer must close first, or it answers 502 to a request that crosses
 * the close. That of Google Cloud keeps a connection longest: 600 s, which cannot be changed.
 */
export const keepAliveMs = 620_000

/** Bodies of requests, shared among users. Further requests get a 503. */
export const heldBytesMax = 64 * 1024 * 1024
/** As much as its headers may take. Such a request still learns which right it lacks. */
export const bodyBytesWithoutRightsMax = 16 * 1024
