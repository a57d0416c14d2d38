// The connections to brokers, one for each address. Owns them; callers must not close them.

import { type ChannelCredentials, Client, credentials } from '@grpc/grpc-js'
import * as proto from '@samsa/proto/address'
import { channelOptions } from '@samsa/proto/grpc/options'
import { SamsaError } from './errors.ts'
import { flowControlWindowBytes } from './limits.ts'

/** @deprecated Kept because 0.1.0 exported it; the type is defined in proto/address.ts. */
export interface Address extends proto.Address {}

/** @deprecated Kept because 0.1.0 exported it; the function is defined in proto/address.ts. */
export function addressText(address: proto.Address): string {
  return proto.addressText(address)
}

/** Parses 'host:port' addresses, given as an array or separated by commas. */
export function parseBootstrap(bootstrap: string | readonly string[]): string[] {
  const parts = typeof bootstrap === 'string' ? bootstrap.split(',') : bootstrap
  const addresses = parts.map((part) => part.trim()).filter((part) => part !== '')
  for (const address of addresses) {
    if (!/^(?:\[[^\]]+\]|[^:[\]]+):\d{1,5}$/.test(address)) {
      throw new SamsaError('INVALID_REQUEST', `'${address}' is not an address: write host:port`)
    }
  }
  if (addresses.length === 0) throw new SamsaError('INVALID_REQUEST', 'bootstrap has no address')
  return addresses
}

export class Connections {
  readonly #clients = new Map<string, Client>()
  readonly #credentials: ChannelCredentials
  #isClosed = false

  constructor(shown: ChannelCredentials = credentials.createInsecure()) {
    this.#credentials = shown
  }

  /** Returns the connection to 'host:port'. */
  to(address: string): Client {
    if (this.#isClosed) throw new SamsaError('NETWORK_EXCEPTION', 'the client is closed')
    const known = this.#clients.get(address)
    if (known !== undefined) return known
    const created = new Client(address, this.#credentials, {
      ...channelOptions,
      'grpc-node.flow_control_window': flowControlWindowBytes,
    })
    this.#clients.set(address, created)
    return created
  }

  close(): void {
    this.#isClosed = true
    for (const client of this.#clients.values()) client.close()
    this.#clients.clear()
  }
}
