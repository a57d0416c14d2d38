// The HTTP port under endless bodies, endless headers, non-HTTP data and too many connections.
// Health and metrics requests are answered throughout, or soon after.

import { setTimeout as delay } from 'node:timers/promises'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { AttackedNode } from '../../support/conformance/attacked-node.ts'
import { exchangeRaw, openMany, openRaw } from '../../support/conformance/raw-connections.ts'
import { samsaHttpPort } from '../../support/conformance/samsa-server.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { waitFor } from '../../support/conformance/wait.ts'

const MiB = 1024 * 1024

conformanceSuite('11. the HTTP port', [], () => {
  let node: AttackedNode
  let port: number

  beforeAll(async () => {
    node = await AttackedNode.start({ configs: { 'log.retention.ms': '3600000' } })
    port = samsaHttpPort(node.port)
  })
  afterAll(() => node?.close())

  const isHealthy = async (at = port) =>
    (await fetch(`http://127.0.0.1:${at}/healthz`)).status === 200

  it('stays healthy while it receives a huge request body', async () => {
    await node.withstands({
      name: 'a body of 1 GiB to the HTTP port',
      async run(target) {
        const at = samsaHttpPort(target.port)
        const request = `POST /metrics HTTP/1.1\r\nHost: a\r\nContent-Length: ${1024 * MiB}\r\n\r\n`
        const socket = await openRaw(at, Buffer.from(request))
        const piece = Buffer.alloc(MiB)
        const isOpen = () => !socket.destroyed && socket.writable
        for (let sent = 0; sent < 256 && isOpen(); sent++) {
          await Promise.race([
            new Promise<void>((resolve) => socket.write(piece, () => resolve())),
            delay(1_000),
          ])
          if (socket.writableLength > 8 * MiB) break
        }
        expect(await isHealthy(at)).toBe(true)
        socket.destroy()
      },
    })
  })

  it.each<[string, string]>([
    ['oversized headers', `GET / HTTP/1.1\r\nHost: a\r\nX: ${'x'.repeat(100_000)}`],
    ['a negative Content-Length', 'POST / HTTP/1.1\r\nHost: a\r\nContent-Length: -1\r\n\r\n'],
    ['two lengths', 'POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 1\r\nContent-Length: 2\r\n\r\n'],
    ['an invalid URL', 'GET http://[ HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n'],
    ['a Kafka request', '\0\0\0\x0a\0\x12\0\0\0\0\0\x01\xff\xff'],
  ])('rejects %s and stays healthy', async (_name, text) => {
    const response = await exchangeRaw(port, Buffer.from(text, 'latin1'), MiB)
    expect(response.toString('latin1')).toMatch(/^(HTTP\/1\.1 4\d\d |$)/)
    expect(await isHealthy()).toBe(true)
  })

  it('recovers from unfinished headers on more connections than its limit', async () => {
    await node.withstands({
      name: '500 connections to the HTTP port that send half a header',
      async run(target) {
        const at = samsaHttpPort(target.port)
        const sockets = await openMany(at, 500, Buffer.from('GET /healthz HTTP/1.1\r\nX-'))
        // The connections time out after ten seconds; a well-behaved client then gets through.
        await waitFor(() => isHealthy(at).catch(() => false), {
          what: 'the HTTP port to be served again',
          timeoutMs: 90_000,
        })
        for (const socket of sockets) socket.destroy()
      },
    })
  })
})
