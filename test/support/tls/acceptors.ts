// The ways in which a listener can serve TLS here, for tests that hold both to the same behaviour.

import { NativeTlsAcceptor } from '@samsa/broker/network/native-tls/acceptor'
import type { Established } from '@samsa/broker/network/server'
import {
  type Acceptor,
  TlsAcceptor,
  type TlsAcceptorOptions,
} from '@samsa/broker/network/tls-acceptor'
import { native } from '@samsa/proto/record/native'

export type MakeAcceptor = (options: TlsAcceptorOptions) => Acceptor<Established>

const { tls } = native

export const acceptors: { by: string; makeAcceptor: MakeAcceptor }[] = [
  { by: 'node:tls', makeAcceptor: (options) => new TlsAcceptor(options) },
]
if (tls !== undefined) {
  acceptors.push({
    by: 'proto/native',
    makeAcceptor: (options) => new NativeTlsAcceptor(tls, options),
  })
}
