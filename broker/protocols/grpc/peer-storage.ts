// A client for the storage APIs of other brokers, for requests that only they can answer. Owns one
// connection per broker.

import type { Client } from '@grpc/grpc-js'
import type { NodeCredentials } from '@samsa/proto/grpc/credentials'
import { Storage } from '@samsa/proto/grpc/gen/storage'
import { grpcJs } from '@samsa/proto/grpc/grpc-js'
import { channelOptions } from '@samsa/proto/grpc/options'
import type { CallPeer } from './committed-offsets.ts'
import { StorageError } from './failure.ts'
import { peerTimeoutMs } from './limits.ts'

/** Metadata key of requests forwarded by a broker. */
export const passedOnKey = 'samsa-passed-on'

export class PeerStorage {
  /** By address; connections to outdated addresses become idle. */
  readonly #clients = new Map<string, Client>()
  readonly #credentials: NodeCredentials

  constructor(credentials: NodeCredentials) {
    this.#credentials = credentials
  }

  readonly fetchCommittedOffsets: CallPeer = ({ host, port }, request, signal) => {
    const { path, requestSerialize, responseDeserialize } = Storage.fetchCommittedOffsets
    const metadata = new (grpcJs().Metadata)()
    metadata.set(passedOnKey, '1')
    return new Promise((resolve, reject) => {
      const call = this.#client(host, port).makeUnaryRequest(
        path,
        requestSerialize,
        responseDeserialize,
        request,
        metadata,
        { deadline: Date.now() + peerTimeoutMs },
        (error, response) => {
          signal.removeEventListener('abort', cancel)
          if (error === null && response !== undefined) return resolve(response.offsets)
          const text = `the broker at ${host}:${port} that keeps the group did not answer`
          reject(new StorageError('COORDINATOR_NOT_AVAILABLE', text, { cause: error }))
        },
      )
      const cancel = () => call.cancel()
      signal.addEventListener('abort', cancel, { once: true })
    })
  }

  #client(host: string, port: number): Client {
    const address = host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`
    const known = this.#clients.get(address)
    if (known !== undefined) return known
    const created = new (grpcJs().Client)(address, this.#credentials(null), channelOptions)
    this.#clients.set(address, created)
    return created
  }

  close(): void {
    for (const client of this.#clients.values()) client.close()
    this.#clients.clear()
  }
}
