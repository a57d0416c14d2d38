// The addresses of the controllers, with a caller for each address in use. Owns those callers. An
// address in the metadata takes precedence over the configured one; this node's own controller has
// a caller of its own.

import type { MetadataImage } from '@samsa/controller/image'
import { type Address, addressText } from '@samsa/proto/address'
import type { NodeCredentials } from '@samsa/proto/grpc/credentials'
import { connectionSetupMs } from '@samsa/proto/grpc/options'
import { LRUCache } from 'lru-cache'
import type { Clock } from '../runtime/clock.ts'
import { type ControllerCaller, GrpcControllerCaller } from './controller-caller.ts'

export interface OwnController {
  readonly nodeId: number
  readonly address: Address
  readonly caller: ControllerCaller
}

export interface ControllerAddressesOptions {
  /** This node's own controller, if it has one; tried before all others. */
  readonly own: OwnController | null
  /** controller.quorum.voters, by node id. */
  readonly voters: ReadonlyMap<number, Address>
  readonly bootstrap: readonly Address[]
  readonly credentials: NodeCredentials
  readonly clock: Clock
}

interface OpenCaller {
  readonly caller: ControllerCaller
  readonly openedAtMs: number
}

/** Most open callers, more than a quorum needs; beyond it the least recently used is closed. */
const callersMax = 16

export class ControllerAddresses {
  readonly #options: ControllerAddressesOptions
  readonly #callers = new LRUCache<string, OpenCaller>({
    max: callersMax,
    dispose: ({ caller }) => caller.close(),
  })

  constructor(options: ControllerAddressesOptions) {
    this.#options = options
  }

  /** All known controller addresses without duplicates, this node's own first. */
  all(image: MetadataImage): Address[] {
    const { own, voters, bootstrap } = this.#options
    const known = [...image.controllers.keys(), ...voters.keys()].map((id) => this.of(id, image))
    const first = own?.address ?? null
    const addresses = [first, ...known, ...bootstrap].filter((address) => address !== null)
    return [...new Map(addresses.map((address) => [addressText(address), address])).values()]
  }

  /** The address of that node's controller; null if unknown. */
  of(nodeId: number, image: MetadataImage): Address | null {
    const { own, voters } = this.#options
    if (nodeId === own?.nodeId) return own.address
    const registered = image.controllers.get(nodeId)?.endpoints[0]
    return registered ?? voters.get(nodeId) ?? null
  }

  caller(address: Address): ControllerCaller {
    const { own } = this.#options
    const target = addressText(address)
    if (own !== null && target === addressText(own.address)) return own.caller
    const existing = this.#callers.get(target)
    if (existing !== undefined) return existing.caller
    const caller = new GrpcControllerCaller(target, this.#options.credentials)
    this.#callers.set(target, { caller, openedAtMs: this.#options.clock.monotonicMs() })
    return caller
  }

  /**
   * Closes the caller, so that the next one opens a new connection: on a broken one, TCP may take
   * seconds to retransmit after the network is back. Calls in progress continue. A caller that may
   * still be connecting is kept, for the next attempt and for the others who share it.
   */
  renew(address: Address): void {
    const target = addressText(address)
    const open = this.#callers.get(target)
    if (open === undefined) return
    if (this.#options.clock.monotonicMs() - open.openedAtMs < connectionSetupMs) return
    this.#callers.delete(target)
  }

  close(): void {
    this.#options.own?.caller.close()
    this.#callers.clear()
  }
}
