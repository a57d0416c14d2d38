// Limits of quotas: clients choose their user names and client ids, so the state for them is
// limited.

/** Accounts of users and client ids, over all quotas. */
export const accountsMax = 20_000

/** Characters in the names of all accounts: a client id may have 32,767 bytes. */
export const accountNamesLengthMax = accountsMax * 250

/** An account unused for this long is removed, as in Kafka. */
export const accountIdleMaxMs = 3_600_000

/** Accounts with metrics of their own; the totals include all. */
export const shownAccountsMax = 200

/**
 * Debts beyond this many seconds of the rate are forgotten: Kafka closes a connection that is not
 * read for that long.
 */
export const owedSecondsMax = 600

/**
 * Longest delay of a received request because of others' debts: some clients give up after ten
 * seconds without a response.
 */
export const entryWaitMaxMs = 5_000

/**
 * A response may have at least this size, however many connections share a quota, unless the whole
 * quota allows less in one window: each request has a cost of its own.
 */
export const fetchedBytesMin = 64 * 1024
