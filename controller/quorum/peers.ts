// Asks other controllers to describe themselves and their quorum, and the leader to add this node.
// Uses a short-lived connection for each request, as they are needed only to found or join a
// quorum, and to learn the addresses and releases of its members.

import type { Address } from '@samsa/proto/address'
import { callUnary } from '@samsa/proto/grpc/calls'
import type { NodeCredentials } from '@samsa/proto/grpc/credentials'
import { type DescribeResponse, type JoinRequestInit, Raft } from '@samsa/proto/grpc/gen/raft'
import { grpcJs } from '@samsa/proto/grpc/grpc-js'
import { channelOptions } from '@samsa/proto/grpc/options'
import type { Method } from '@samsa/proto/grpc/service'
import { status } from '@samsa/proto/grpc/status-codes'
import type { ControllerLevels } from '../feature-updates.ts'
import type { MetadataImage } from '../image.ts'
import type { QuorumStatus } from '../metadata-log.ts'

const describeWithinMs = 1_000
/** Long enough for a new member to receive the whole log. */
const joinWithinMs = 35_000

export class Peers {
  readonly #credentials: NodeCredentials
  readonly #onMet: (clusterId: string) => void

  /** `onMet` gets the cluster id of each controller that describes itself. */
  constructor(credentials: NodeCredentials, onMet: (clusterId: string) => void = () => {}) {
    this.#credentials = credentials
    this.#onMet = onMet
  }

  /** Null when the controller does not answer. */
  async describe(address: Address, signal: AbortSignal): Promise<DescribeResponse | null> {
    try {
      const options = { timeoutMs: describeWithinMs, signal }
      const response = await this.#call(address, Raft.describe, {}, options)
      this.#onMet(response.clusterId)
      return response
    } catch {
      // The caller asks again later.
      return null
    }
  }

  /** Null on success, otherwise the reason for the refusal. */
  async join(
    leader: Address,
    request: JoinRequestInit,
    signal: AbortSignal,
  ): Promise<string | null> {
    try {
      await this.#call(leader, Raft.join, request, { timeoutMs: joinWithinMs, signal })
      return null
    } catch (error) {
      const { code, details } = error as { readonly code: number; readonly details: string }
      return code === status.FAILED_PRECONDITION ? details : `the leader: ${details}`
    }
  }

  async #call<RequestInit, Request, ResponseInit, Response>(
    { host, port }: Address,
    method: Method<RequestInit, Request, ResponseInit, Response>,
    request: RequestInit,
    options: { readonly timeoutMs: number; readonly signal: AbortSignal },
  ): Promise<Response> {
    const target = host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`
    const client = new (grpcJs().Client)(target, this.#credentials(null), channelOptions)
    try {
      return await callUnary(client, method, request, options)
    } finally {
      client.close()
    }
  }
}

/** A controller that does not answer, and has no vote, may have left for good: it does not count. */
export async function controllerLevels(
  { controllers }: MetadataImage,
  { voters }: QuorumStatus,
  { nodeId, credentials }: { readonly nodeId: number; readonly credentials: NodeCredentials },
): Promise<ControllerLevels> {
  const levels = new Map<number, number | null>(voters.map(({ replicaId }) => [replicaId, null]))
  const peers = new Peers(credentials)
  const others = [...controllers.values()].filter(({ id }) => id !== nodeId)
  const asked = others.map(async ({ id, endpoints: [address] }) => {
    const response = address && (await peers.describe(address, new AbortController().signal))
    if (response) levels.set(id, response.metadataLevel)
  })
  await Promise.all(asked)
  levels.delete(nodeId)
  return levels
}
