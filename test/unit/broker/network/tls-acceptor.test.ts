// Connections whose handshake never begins are still reported as failed.

import { readFileSync } from 'node:fs'
import { Socket } from 'node:net'
import { expect, it } from 'vitest'
import { acceptors } from '../../../support/tls/acceptors.ts'
import { certificatePath } from '../../../support/tls/certificates.ts'

it.each(acceptors)(
  '$by reports each connection that was reset before it was accepted',
  ({ makeAcceptor }) => {
    const pem = readFileSync(certificatePath('server'))
    const context = { material: { cert: pem, key: pem }, clientAuth: 'none' } as const
    const acceptor = makeAcceptor({ context, handshakeTimeoutMs: 1_000 })
    let failed = 0
    for (let count = 0; count < 3; count++) {
      // Node hands over a reset connection as a socket without a peer.
      acceptor.accept(new Socket(), { onSecure: () => {}, onFailed: () => failed++ })
    }
    expect(failed).toBe(3)
  },
)
