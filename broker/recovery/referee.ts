// Takes a recovery's claim to the bucket: directly on a broker's machine, and otherwise through a
// broker, because a node that is only a controller may have no access to the store.

import type { sendUnaryData } from '@grpc/grpc-js'
import { SerialTasks } from '@samsa/base/limited-tasks'
import { type Address, addressText } from '@samsa/proto/address'
import { callUnary } from '@samsa/proto/grpc/calls'
import type { NodeCredentials } from '@samsa/proto/grpc/credentials'
import { type ClaimAnswerInit, Recoveries } from '@samsa/proto/grpc/gen/metadata-copies'
import { grpcJs } from '@samsa/proto/grpc/grpc-js'
import { channelOptions } from '@samsa/proto/grpc/options'
import { status } from '@samsa/proto/grpc/status-codes'
import type { BrokerConfig } from '../config/broker-config.ts'
import type { RecoveryClaim } from '../features/feature.ts'
import { features } from '../features/table.ts'
import type { GrpcServer } from '../peer/grpc-server.ts'

const timeoutMs = 120_000

async function claimHere(config: BrokerConfig, claim: RecoveryClaim): Promise<number> {
  const storage = features.find((feature) => feature.claimRecovery !== undefined)
  return (await storage?.claimRecovery?.(config, claim)) ?? 0
}

export function serveClaims(server: GrpcServer, config: BrokerConfig): void {
  // Each has a thread.
  const tasks = new SerialTasks()
  const claim = (call: { request: RecoveryClaim }, respond: sendUnaryData<ClaimAnswerInit>) => {
    tasks
      .run(() => claimHere(config, call.request))
      .then(
        (rivalAtMs) => respond(null, { rivalAtMs }),
        ({ message }: Error) => respond({ code: status.UNAVAILABLE, details: message }),
      )
  }
  server.add(Recoveries, { claim })
}

export interface BucketAccess {
  readonly config: BrokerConfig
  /** The brokers that have answered. */
  readonly brokers: readonly Address[]
  readonly credentials: NodeCredentials
}

export type ClaimResult =
  | { readonly kind: 'free' }
  | { readonly kind: 'taken'; readonly atMs: number }
  | { readonly kind: 'unknown'; readonly reason: string }

/** Asks one after the other, until one has reached the bucket. */
export async function queryBucket(
  access: BucketAccess,
  claim: RecoveryClaim,
): Promise<ClaimResult> {
  const { config, brokers, credentials } = access
  const ways = [
    ...(config.isBroker ? [() => claimHere(config, claim)] : []),
    ...brokers.map((address) => () => claimThrough(address, credentials, claim)),
  ]
  let reason: string | undefined
  for (const way of ways) {
    try {
      const atMs = await way()
      return atMs === 0 ? { kind: 'free' } : { kind: 'taken', atMs }
    } catch (error) {
      reason ??= (error as Error).message
    }
  }
  return { kind: 'unknown', reason: reason ?? 'no broker answers' }
}

async function claimThrough(address: Address, credentials: NodeCredentials, claim: RecoveryClaim) {
  const client = new (grpcJs().Client)(addressText(address), credentials(null), channelOptions)
  try {
    return (await callUnary(client, Recoveries.claim, claim, { timeoutMs })).rivalAtMs
  } finally {
    client.close()
  }
}
