// Connections whose handshake never begins are still reported as failed.

import { readFileSync } from 'node:fs'
import { Socket } from 'node:net'
import { TlsAcceptor } from '@samsa/broker/network/tls-acceptor'
import { expect, it } from 'vitest'
import { certificatePath } from '../../../support/tls/certificates.ts'

it('reports each connection that was reset before it was accepted as failed', () => {
  const pem = readFileSync(certificatePath('server'))
  const context = { material: { cert: pem, key: pem }, clientAuth: 'none' } as const
  const acceptor = new TlsAcceptor({ context, handshakeTimeoutMs: 1_000 })
  let failed = 0
  for (let count = 0; count < 3; count++) {
    // Node hands over a reset connection as a socket without a peer.
    acceptor.accept(new Socket(), { onSecure: () => {}, onFailed: () => failed++ })
  }
  expect(failed).toBe(3)
})
