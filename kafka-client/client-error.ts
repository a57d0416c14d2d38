// Base classes of this package's errors.

import { ClientError } from '@samsa/proto/client-error'

export { ClientError }

/** Invalid input, detected before anything is sent. */
export class InputError extends ClientError {
  override readonly name = 'InputError'
}

/** Failures for which a program may add its own hint, in terms of its options and commands. */
export type HintKey =
  | 'connection-refused'
  | 'closed-at-once'
  | 'silent-address'
  | 'untrusted-broker'
  | 'untrusted-client'
  | 'wrong-host-name'
  | 'no-bucket'
  | 'no-table'
  | 'unreadable-partitions'
  | 'purge-unconfirmed'
  | 'unknown-mirror'
  | 'unknown-mqtt-client'

/** Messages name no commands or options, because the console and the operator show them, too. */
export function withHintKey<E extends ClientError>(error: E, hintKey: HintKey): E {
  return Object.assign(error, { hintKey })
}

export function hintKeyOf(error: Error): HintKey | undefined {
  return (error as { readonly hintKey?: HintKey }).hintKey
}
