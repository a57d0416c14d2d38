// Limits and timeouts of single sign-on.

/** How long a person may take at the identity provider. */
export const signOnTimeoutMs = 10 * 60_000
/** Characters of the view to return to; it is kept in a cookie, which has at most 4,096 bytes. */
export const returnPathMax = 2_000
export const providerTimeoutMs = 10_000
export const providerResponseBytesMax = 1024 * 1024
/** The part of its lifetime after which an access token is refreshed. */
export const refreshAfterFraction = 0.75
/** Assumed for an access token whose lifetime the provider does not state. */
export const defaultLifetimeMs = 5 * 60_000
