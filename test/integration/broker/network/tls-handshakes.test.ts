// Which clients get through a TLS handshake, and as whom.

import { readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { certificatePath } from '../../../support/tls/certificates.ts'
import { keysOf, readAll, tlsListener } from '../../../support/tls/tls-listener.ts'

const otherCa = readFileSync(certificatePath('ca2'))

describe('handshakes', () => {
  describe.each(['TLSv1.2', 'TLSv1.3'] as const)('in %s', (maxVersion) => {
    const bob = { ...keysOf('bob'), maxVersion }

    it.each([
      ['none', 'bob', 'User:ANONYMOUS'],
      ['requested', 'bob', 'User:CN=bob'],
      ['requested', null, 'User:ANONYMOUS'],
      ['requested', 'server2', 'refused'],
      ['required', 'bob', 'User:CN=bob'],
      ['required', null, 'refused'],
      ['required', 'server2', 'refused'],
    ] as const)('certificate %s, client has %s: %s', async (clientAuth, name, expected) => {
      const { open } = await tlsListener({ clientAuth })
      const opened = await open({ maxVersion, ...(name && keysOf(name)) }).catch(() => null)
      expect(opened?.principal ?? 'refused').toBe(expected)
    })

    it('an empty list of authorities trusts nobody', async () => {
      const { open } = await tlsListener({
        clientAuth: 'requested',
        material: { ca: [] },
      })
      await expect(open(bob)).rejects.toThrow('untrusted certificate')
    })

    it('a resumed session keeps its user, until its authority is no longer trusted', async () => {
      const { open, acceptor } = await tlsListener({ clientAuth: 'required' })
      const session = await (await open(bob)).session
      const resumed = await open({ maxVersion, session })
      expect([resumed.client.isSessionReused(), resumed.principal]).toEqual([true, 'User:CN=bob'])
      acceptor.replace({ ...keysOf('server'), ca: otherCa })
      await expect(open({ ...bob, session })).rejects.toThrow()
      resumed.client.end('still served')
      expect((await readAll(resumed.socket)).bytes.toString()).toBe('still served')
    })

    it('an anonymous session is not resumed once a certificate is required', async () => {
      const { open, acceptor } = await tlsListener()
      const session = await (await open({ maxVersion })).session
      acceptor.replace(keysOf('server'), 'required')
      await expect(open({ maxVersion, session })).rejects.toThrow()
    })
  })

  it('unusable keys change nothing', async () => {
    const { open, acceptor } = await tlsListener()
    expect(() => acceptor.replace({ key: 'x', cert: 'y' }, 'required')).toThrow()
    expect((await open()).principal).toBe('User:ANONYMOUS')
  })

  it('only the configured versions and ciphers are served, in their order', async () => {
    const [first, second] = ['TLS_CHACHA20_POLY1305_SHA256', 'TLS_AES_128_GCM_SHA256']
    const material = { minVersion: 'TLSv1.3', ciphers: `${first}:${second}` } as const
    const { open } = await tlsListener({ material })
    await expect(open({ maxVersion: 'TLSv1.2' })).rejects.toThrow('unsupported protocol')
    await expect(open({ ciphers: 'TLS_AES_256_GCM_SHA384' })).rejects.toThrow('no shared cipher')
    expect((await open({ ciphers: `${second}:${first}` })).client.getCipher().name).toBe(first)
  })

  it('a client may name the server and protocols, and ask for OCSP', async () => {
    const { open } = await tlsListener()
    const extensions = { servername: 'localhost', ALPNProtocols: ['h2'], requestOCSP: true }
    expect((await open(extensions)).client.authorized).toBe(true)
  })

  it('a client that speaks plaintext or leaves is reported', async () => {
    const { openRaw } = await tlsListener()
    const plain = openRaw()
    plain.raw.write(Buffer.from('0000000a00120000000000010000', 'hex'))
    await expect(plain.accepted).rejects.toThrow('wrong version number')
    const leaving = openRaw()
    leaving.raw.end(Buffer.from('160301', 'hex'))
    await expect(leaving.accepted).rejects.toThrow('closed in the TLS handshake')
  })

  it('a silent client is closed', async () => {
    const { openRaw } = await tlsListener({ handshakeTimeoutMs: 20 })
    const { raw, accepted } = openRaw()
    const closed = new Promise((resolve) => raw.resume().on('close', resolve))
    await expect(accepted).rejects.toThrow('TLS handshake timeout')
    await closed
  })

  it('renegotiation is an error', async () => {
    const { open } = await tlsListener()
    const { client, socket } = await open({ maxVersion: 'TLSv1.2' })
    client.renegotiate({}, () => {})
    expect((await readAll(socket)).error?.message).toMatch(/renegotiation (disabled|is not)/)
  })
})
