// The gRPC service of the quorum. Passes Raft's message streams to the transport, and answers
// requests of nodes that are joining a quorum.

import type { Address } from '@samsa/proto/address'
import type { DescribeResponseInit, RaftHandlers } from '@samsa/proto/grpc/gen/raft'
import { status as statusCode } from '@samsa/proto/grpc/status-codes'
import { nodeIdOf, type VoterId } from '@samsa/raft/core/types'

export interface JoiningNode {
  readonly voter: VoterId
  readonly address: Address
  /** Empty when unknown. */
  readonly clusterId: string
  readonly foundedAtMs: number | null
  readonly isObserver: boolean
}

export interface QuorumMember {
  /** Null while it is unknown whether this node has a log. */
  describe(): DescribeResponseInit | null
  /** Resolves when the node has been added as a voter, or as an observer if that was requested. */
  addMember(newcomer: JoiningNode): Promise<void>
}

const voterPattern = /^\d{1,10}@[\w-]{1,64}$/

/** A type alias, as gRPC handlers need an implicit index signature. */
export type QuorumService = RaftHandlers

export function quorumService(
  member: QuorumMember,
  exchange: RaftHandlers['exchange'],
  isNode: (call: { getPeer(): string }, nodeId: number) => boolean,
): QuorumService {
  return {
    exchange,
    describe: (_, respond) => {
      const description = member.describe()
      if (description !== null) return respond(null, description)
      respond({ code: statusCode.UNAVAILABLE, details: 'the node is starting' })
    },
    join: (call, respond) => {
      const { voter, host, port, clusterId, observer: isObserver } = call.request
      if (!voterPattern.test(voter) || host === '' || port === 0) {
        respond({ code: statusCode.INVALID_ARGUMENT, details: `${voter} is not a valid voter id` })
        return
      }
      if (!isNode(call, nodeIdOf(voter as VoterId))) {
        const details = `your certificate is not ${voter}'s`
        respond({ code: statusCode.PERMISSION_DENIED, details })
        return
      }
      const address = { host, port }
      const foundedAtMs = call.request.foundedAtMs ?? null
      member
        .addMember({ voter: voter as VoterId, address, clusterId, foundedAtMs, isObserver })
        .then(
          () => respond(null, {}),
          (error: Error) =>
            respond({ code: statusCode.FAILED_PRECONDITION, details: error.message }),
        )
    },
  }
}
