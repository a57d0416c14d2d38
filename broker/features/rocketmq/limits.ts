// The limits and times of RocketMQ's protocol on a node.

import { plainBytesMax } from '@samsa/proto/rocketmq/limits'

const kibibyte = 1024
const mebibyte = 1024 * kibibyte

/** As RocketMQ's serverChannelMaxIdleTimeSeconds. Clients send a heartbeat every 30 s. */
export const silenceMs = 120_000
/** What a connection may have received outside the node's budget for large frames. */
export const inputFreeBytes = 64 * kibibyte
/** About what a request takes in memory, besides its frame. */
export const requestOverheadBytes = 2 * kibibyte
/** For what clients leave with the node: waiting pulls, subscriptions and awaited replies. */
export const keptBytesMax = 64 * mebibyte
/** What properties can take as the headers of a record. */
export const headersBytesMax = 512 * kibibyte
/** The max.message.bytes of new topics. */
export const recordBytesMax = plainBytesMax + headersBytesMax
export const nameCharsMax = 255
export const groupsPerClientMax = 1_000
export const queuesPerRequestMax = 10_000
/** The most queues of a topic that the first message creates, as in RocketMQ. */
export const defaultQueuesMax = 8

/** A request to another node is repeated for this long. Clients wait 3 s for most responses. */
export const patienceMs = 10_000
/** For the answer of another node, or of a client through it. */
export const forwardMs = 5_000
export const pullWaitMsMax = 60_000
/** Of a pull, a receive and a POP, as RocketMQ's maxTransferCountOnMessageInMemory. */
export const pullMessagesMax = 32
/** A response to a pull is complete at this size, as RocketMQ's maxTransferBytesOnMessageInMemory. */
export const pullBytes = 256 * kibibyte

/** A new group starts at the beginning of a log that is whole, and smaller than this. */
export const youngLogBytesMax = 1024 * mebibyte

/** Every pull has an offset to commit. They are gathered for this long. */
export const commitEveryMs = 1_000
/** The period of all that expires or is repeated. */
export const tickMs = 5_000
/** A coordinator counts a node's consumers for this long after its last request. */
export const presenceMs = 4 * tickMs
/** As in RocketMQ. Clients renew a lock every 20 s, and stop consuming after 30 s without that. */
export const lockMs = 60_000
export const groupsMax = 100_000
/** A share group goes to consumers that pull only when it has had no receive for this long. */
export const receiveGapMs = 5_000
/** The most unfinished messages of a queue that such a move turns into retries. */
export const movedRetriesMax = 10_000
export const movedQueuesAtOnce = 8
export const movedRangesAtOnce = 16
/** While it finds none, a receive looks this often for retries that pulling consumers left. */
export const leftRetriesEveryMs = 1_000

export const reconsumeTimesDefault = 16
export const replyWaitMsMax = 300_000
/** Checks of a transactional message: an hour of them, so that its producers can come back. */
export const checksMax = 120

/** A connection is closed if it sends nothing for this long, or does not finish its handshake. */
export const firstByteMs = 10_000

/** Of a gRPC request, without the bodies of its messages. */
export const grpcRequestBytesMax = 256 * kibibyte
/** The messages of a send, and the entries of an acknowledgement. */
export const grpcItemsMax = 1_024
/** Access keys on a connection: the clients of a process may share one. */
export const accessKeysMax = 64
/** The consumers on a connection that a node remembers as such. */
export const knownConsumersMax = 64
export const publishedTopicsMax = 1_000
/** These four are RocketMQ's. */
export const receiveWaitMsMax = 20_000
export const invisibleMsMin = 10_000
export const invisibleMsMax = 12 * 3_600_000
export const leasedMsMax = 3 * 3_600_000
/** A receive stops waiting this long before its caller's deadline, so that the answer arrives. */
export const answerMs = 1_500
/** The lock of a push consumer's message, which its node renews. */
export const leaseMs = 30_000
export const leaseBytes = 512
/** With a filter, a take looks at this many records at a time. */
export const filteredRecordsMin = 256
