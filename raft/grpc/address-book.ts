// Looks up and records the addresses of voters; the transport's view of the cluster's metadata.

import type { Address } from '@samsa/proto/address'
import type { VoterId } from '../core/types.ts'

export interface AddressBook {
  /** Possible addresses of a voter, the most likely first. Without one, nothing is sent to it. */
  addressesOf(voter: VoterId): readonly Address[]
  /** A voter has announced its address. */
  heard(voter: VoterId, address: Address): void
}
