// Finds other quorums of this cluster. Forced recoveries on two machines found two, and as neither
// has the other's voter, Raft would never bring them together.

import { backoffMs } from '@samsa/base/backoff'
import { Peers } from '@samsa/controller/quorum/peers'
import { parseQuorumId, type QuorumIdentity } from '@samsa/controller/recovery/quorum-id'
import type { NodeCredentials } from '@samsa/proto/grpc/credentials'
import type { BrokerConfig } from '../config/broker-config.ts'
import { systemTimers } from '../runtime/system-time.ts'

/** Two recoveries start at about the same time, or meet when a network is whole again. */
const pausesMs = [250, 5_000] as const

export interface RivalsOptions {
  readonly config: BrokerConfig
  readonly credentials: NodeCredentials
  readonly signal: AbortSignal
}

/** The quorums of the configured controllers that answer; the latest comes first. */
export async function queryQuorums(options: RivalsOptions): Promise<QuorumIdentity[]> {
  const { config, credentials, signal } = options
  const others = [...config.staticVoters].filter(([id]) => id !== config.nodeId)
  const addresses = [...others.map(([, address]) => address), ...config.bootstrapServers]
  const peers = new Peers(credentials)
  const responses = await Promise.all(addresses.map((address) => peers.describe(address, signal)))
  return responses
    .flatMap((response) => (response === null ? [] : parseQuorumId(response.clusterId)))
    .sort((a, b) => b.recoveredAtMs - a.recoveredAtMs)
}

/** Repeats `poll` until the signal aborts; it must not reject. */
export function watchQuorums(signal: AbortSignal, poll: () => Promise<void>): void {
  let timer: { cancel(): void } | undefined
  const schedule = (polls: number) => {
    if (signal.aborted) return
    timer = systemTimers.schedule(backoffMs(polls, pausesMs), () => {
      void poll().then(() => schedule(polls + 1))
    })
  }
  signal.addEventListener('abort', () => timer?.cancel())
  schedule(0)
}
