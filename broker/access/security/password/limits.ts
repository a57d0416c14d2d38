// Limits of log-ins by password.

/** Keys are derived on Node's four threads, which disks need, too. One takes about 5 ms. */
export const derivationsAtOnceMax = 2

/** Different passwords that wait for a derivation: from all addresses, and from one. */
export const waitingMax = 20_000
export const waitingPerHostMax = 10_000

/** Of a user's name and password together, which are kept while they wait. */
export const credentialCharsMax = 2_048
