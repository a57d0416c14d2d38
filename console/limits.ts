// Limits and timeouts of the console. Some routes in api/ have further ones of their own.

/** Size of a request body; the largest is a record to send, in base64. */
export const bodyBytesMax = 8 * 1024 * 1024
/** Size of a log-in request, whose sender is not authenticated yet. */
export const logInBytesMax = 4_096
export const headerBytesMax = 16 * 1024
export const connectionsMax = 200
export const requestTimeoutMs = 60_000
/** Between requests: longer than load balancers keep a connection, as for the brokers' HTTP APIs. */
export const keepAliveMs = 620_000
/** How long a browser may stop reading a response before its connection is closed. */
export const stalledResponseMs = 60_000

/** Sessions; each has its own connections. */
export const peopleMax = 100
export const idleMs = 30 * 60_000
export const endIdleMs = 60_000
/** How often an active session's password is checked again, and the timeout of that check. */
export const passwordCheckMs = 60_000
export const passwordCheckTimeoutMs = 3_000
/** Concurrent requests per user, and how many more may wait. */
export const concurrentUserRequestsMax = 4
export const questionsWaitingMax = 30
/** How long the topics and groups that a user may see are cached. */
export const seenKeptMs = 15_000
/** How long one user's listing of the whole cluster may hold up the next one. */
export const listingTurnMs = 3_000
/** Concurrent log-ins; the cluster delays those that fail. */
export const concurrentLogInsMax = 5

/** Records per page, and the bytes and time that a page may spend when a filter skips many. */
export const pageRecordsMax = 100
export const pageBytesMax = 64 * 1024 * 1024
export const pageTimeMs = 4_000
/** How far a search reads past the end of its time range in a partition, for older timestamps. */
export const lateRecordsMax = 1_000
/** A redrive of all dead letters then ends with its count, before a proxy would give up. */
export const redriveTimeMs = 20_000
/** Records in a browser's list; the bytes of its download, and the time to read them. */
export const listedRecordsMax = 5_000
export const fileBytesMax = 16 * 1024 * 1024
export const fileTimeMs = 30_000
/** Concurrent reads; each holds a batch in memory, which may have several megabytes. */
export const concurrentReadsMax = 3
/** Fewer for one logged-in user, whose reads may wait long for a quota or a silent broker. */
export const readsPerUserMax = concurrentReadsMax - 1
/** Bytes shown of a value in a list, and of an opened one; a download has the whole value. */
export const previewBytes = 300
export const shownBytesMax = 512 * 1024
/** Characters of a search text, and the largest key or value that is parsed for a search. */
export const searchTextMax = 1_000
export const filteredBytesMax = 1024 * 1024
/** Fields that a list of records shows as columns. */
export const columnsMax = 8
/** Partitions whose records are merged into one page. */
export const mergedPartitionsMax = 200

/** Largest key or value that a list decodes with its schema; an opened record may be larger. */
export const listedBySchemaBytesMax = 64 * 1024
/** Schema look-ups per page: bytes that only resemble the schema format yield many ids. */
export const schemasRequestedMax = 10
/** Versions that differ in more lines are shown whole: comparing takes the square of this. */
export const diffEditsMax = 500
/** Subjects whose details a list shows, and the time to get them: each takes two requests. */
export const summarizedSubjectsMax = 200
export const summariesTimeMs = 3_000

/** Partitions in the list of a broker or a problem, and in one purge or reassignment. */
export const listedPartitionsMax = 5_000
export const changedPartitionsMax = 10_000

/** Undelivered records in a list (api/held.ts): each may take a read of its batch. */
export const heldListedMax = 50
export const jobsListedMax = 50

/** Items per list, and characters per string, in a line of the audit log. */
export const auditedItemsMax = 100
export const auditedTextMax = 256

/**
 * Pauses between surveys of the cluster (history/watch.ts): the usual one, that before the second
 * survey, and that after `quietAfterMs` without visitors.
 */
export const surveyMs = 10_000
export const secondPollMs = 2_000
export const quietSurveyMs = 60_000
export const quietAfterMs = 5 * 60_000
/** Periodic surveys after the first three take at most this fraction of the time. */
export const surveyFraction = 0.05

/** How long the doctor's findings are shown before it runs again, and how long its failure. */
export const diagnosisKeptMs = 5 * 60_000
export const failedDiagnosisKeptMs = 30_000
/** Runs of the doctor, of all users: each holds the state of all partitions. */
export const concurrentDiagnosesMax = 2

/** Points per chart, and how far back they reach. */
export const pointsMax = 360
export const historyMs = 8 * 3_600_000
/** Topics and groups with a chart; with 360 points each they take 8.6 MB. */
export const seriesMax = 6_000
/** The window over which the growth rate of a lag is computed. */
export const paceMs = 5 * 60_000
export const eventsMax = 200
/** Events of one survey that are listed individually. */
export const eventsPerSurveyMax = 20

/** A broker or controller that takes longer for a small request is shown as not answering. */
export const promptResponseMs = 5_000
/** How long a page waits while nodes are down; a survey then takes `promptResponseMs` itself. */
export const outageResponseMs = promptResponseMs + 3_000

/** Share groups whose messages the list of queues counts: each takes several requests. */
export const countedShareGroupsMax = 100
/** Messages shown of a queue, and the bytes of each. */
export const peekedMessagesMax = 50
export const peekedBytesMax = 32 * 1024
