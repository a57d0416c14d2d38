// Limits of log-ins by password.

/** Keys are derived on Node's four threads, which disks need, too. One takes about 5 ms. */
export const concurrentDerivationsMax = 2

/**
 * Different passwords that wait for a derivation: from all addresses, and from one, which may be a
 * fleet's load balancer. Clients that are turned away retry, which costs more than their waiting.
 */
export const waitingMax = 25_000
export const waitingPerHostMax = 20_000

/** Of a user's name and password together, which are kept while they wait. */
export const credentialCharsMax = 2_048
