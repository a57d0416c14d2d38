// Limits and times of the console: all that comes from browsers and clusters is held to one of
// these.

/** Of a request's body: a record that is sent, in base64, is the largest. */
export const bodyBytesMax = 8 * 1024 * 1024
/** Of people who are not known yet. */
export const logInBytesMax = 4_096
export const headerBytesMax = 16 * 1024
export const connectionsMax = 200
export const requestTimeoutMs = 60_000

/** People who are logged in, each with connections of their own. */
export const peopleMax = 100
export const idleMs = 30 * 60_000
export const endIdleMs = 60_000
/** Questions of one person that are answered at once, and that wait for these. */
export const questionsAtOnce = 4
export const questionsWaitingMax = 30
/** How long it is taken for true what a person may see. */
export const seenKeptMs = 15_000
/** How long one user's listing of the whole cluster may hold up the next one. */
export const listingTurnMs = 3_000
/** Log-ins under way at once; the cluster delays those that fail. */
export const logInsAtOnce = 5

/** Records in a page, and what a page may read for them where a filter passes over many. */
export const pageRecordsMax = 100
export const pageBytesMax = 64 * 1024 * 1024
export const pageTimeMs = 4_000
/** Records that are downloaded together, and the time to find them. */
export const fileRecordsMax = 1_000
export const fileBytesMax = 16 * 1024 * 1024
export const fileTimeMs = 30_000
/** Each holds a batch in memory: the largest are of several megabytes. */
export const readsAtOnce = 3
/** Of a value in a list, and of one that is looked at; all of it is there to download. */
export const previewBytes = 300
export const shownBytesMax = 512 * 1024
/** Partitions whose records are merged into one page. */
export const mergedPartitionsMax = 200

/** Keys and values that a list shows by their schema; a record that is looked at may be larger. */
export const listedBySchemaBytesMax = 64 * 1024
/** Schemas that one page asks the registry for: bytes that only look like it name many. */
export const schemasAskedMax = 10

/** Held messages in a list: each may take a read of its batch. */
export const heldListedMax = 50

/** Items of a list, and characters of a text, in a line of the audit log. */
export const auditedItemsMax = 100
export const auditedTextMax = 256

/** How often the cluster is looked at: while somebody looks at the console, and otherwise. */
export const surveyMs = 10_000
export const secondLookMs = 2_000
export const quietSurveyMs = 60_000
export const quietAfterMs = 5 * 60_000
/** A survey takes at most this share of the time, of a large cluster too. */
export const surveyShare = 0.05

/** Points in time of the charts, and how far back they reach. */
export const pointsMax = 360
export const historyMs = 8 * 3_600_000
/** Topics and groups with a chart: 360 points of 5,000 are 7 MB. */
export const seriesMax = 6_000
/** The time by which it is told how fast a lag grows or shrinks. */
export const paceMs = 5 * 60_000
export const eventsMax = 200
/** Events of one survey that are told one by one. */
export const eventsAtOnceMax = 20
