// TLS by proto/native against clients by node:tls: every byte arrives once and in order, however it
// is split and whoever pauses, and no changed byte arrives at all.

import { createCipheriv, createHmac, randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { buffer as consume } from 'node:stream/consumers'
import { setImmediate as nextIteration } from 'node:timers/promises'
import { tlsPieceBytes } from '@samsa/broker/network/limits'
import { NativeTlsAcceptor } from '@samsa/broker/network/native-tls/acceptor'
import { type NativeTls, native } from '@samsa/proto/record/native'
import * as fc from 'fast-check'
import { describe, expect, it, vi } from 'vitest'
import { readAll, tlsListener } from '../../../support/tls/tls-listener.ts'

const start = () =>
  tlsListener((options) => new NativeTlsAcceptor(native.tls as NativeTls, options))

const suite = fc.constantFrom(
  { ciphers: 'TLS_AES_256_GCM_SHA384' },
  { ciphers: 'TLS_CHACHA20_POLY1305_SHA256' },
  { maxVersion: 'TLSv1.2' as const },
)
const size = fc.oneof(
  fc.integer({ min: 1, max: 40 }),
  fc.integer({ min: 16_380, max: 16_410 }),
  fc.integer({ min: 1, max: 600_000 }),
  fc.constant(tlsPieceBytes),
)
const sizes = fc.array(size, { minLength: 1, maxLength: 5 })

/** The records of a client with TLS_AES_256_GCM_SHA384, as node:tls updates no keys (RFC 8446). */
function recordWriter(keyLog: readonly string[]) {
  const line = keyLog.find((each) => each.startsWith('CLIENT_TRAFFIC_SECRET_0'))
  let secret = Buffer.from(line?.split(' ')[2] ?? '', 'hex')
  let sequence = 0
  const expand = (label: string, length: number) => {
    const info = [0, length, label.length + 6, ...Buffer.from(`tls13 ${label}`), 0, 1]
    return createHmac('sha384', secret).update(Buffer.from(info)).digest().subarray(0, length)
  }
  const record = (...content: number[]) => {
    const nonce = expand('iv', 12)
    nonce.writeInt32BE(nonce.readInt32BE(8) ^ sequence++, 8)
    const header = Buffer.from([23, 3, 3, 0, content.length + 16])
    const cipher = createCipheriv('aes-256-gcm', expand('key', 32), nonce).setAAD(header)
    const body = cipher.update(Buffer.from(content))
    return Buffer.concat([header, body, cipher.final(), cipher.getAuthTag()])
  }
  return {
    data: (text: string) => record(...Buffer.from(text), 23),
    keyUpdate: () => {
      const update = record(24, 0, 0, 1, 1, 22)
      secret = expand('traffic upd', 48)
      sequence = 0
      return update
    },
  }
}

// Without a compiler there is nothing to test.
it.runIf(native.aesGcm !== undefined)("this project's Node exports what proto/native needs", () => {
  expect(native.tls).toBeDefined()
})

describe.runIf(native.tls !== undefined)('TLS by proto/native', () => {
  it('receives what several clients send at once, up to their last byte', async () => {
    const { open } = await start()
    const plan = fc.record({
      suite,
      writes: sizes,
      packets: sizes,
      reads: fc.array(
        fc.oneof(
          size,
          size.map((bytes) => -bytes),
        ),
        { maxLength: 4 },
      ),
      recordBytes: fc.constantFrom(512, 16_384),
      notifies: fc.boolean(),
    })
    const property = fc.asyncProperty(
      fc.array(plan, { minLength: 2, maxLength: 3 }),
      async (plans) => {
        const all = []
        for (const each of plans) all.push({ ...each, ...(await open(each.suite)) })
        const checks = all.map(async ({ client, raw, wire, transport, ...each }) => {
          wire.forward = async (bytes) => {
            let at = 0
            for (const packetBytes of [...each.packets, bytes.length]) {
              raw.write(bytes.subarray(at, at + packetBytes))
              at += packetBytes
              await nextIteration()
            }
          }
          client.setMaxSendFragment(each.recordBytes)
          const reading = readAll(transport, [...each.reads, 5_000])
          const sent = each.writes.map((bytes) => randomBytes(bytes))
          for (const bytes of sent) await new Promise((resolve) => client.write(bytes, resolve))
          if (each.notifies) client.end()
          else raw.end()
          const { error, bytes } = await reading
          expect([error, bytes.equals(Buffer.concat(sent))]).toEqual([null, true])
        })
        await Promise.all(checks)
      },
    )
    await fc.assert(property, { numRuns: 30 })
  })

  it('sends all messages in order, and needs no buffer after its callback', async () => {
    const { open } = await start()
    const messages = fc.array(fc.array(fc.oneof(size, fc.constant(0)), { maxLength: 5 }))
    const property = fc.asyncProperty(suite, messages, async (options, lengths) => {
      const { client, transport } = await open(options)
      const sent = lengths.map((message) => message.map((bytes) => randomBytes(bytes)))
      const expected = Buffer.concat(sent.flat())
      const done: number[] = []
      for (const [index, buffers] of sent.entries()) {
        transport.send(buffers, () => {
          done.push(index)
          for (const buffer of buffers) buffer.fill(0)
        })
      }
      transport.end(() => {})
      expect((await consume(client)).equals(expected)).toBe(true)
      expect([done, transport.unsentBytes]).toEqual([[...sent.keys()], 0])
    })
    await fc.assert(property, { numRuns: 30 })
  })

  it('passes on the records before a changed bit, and nothing else', async () => {
    const { open } = await start()
    const property = fc.asyncProperty(suite, fc.nat(4), fc.nat(), async (options, changed, bit) => {
      const { client, raw, wire, transport } = await open(options)
      const records: Buffer[] = []
      wire.forward = (bytes) => records.push(bytes)
      for (const text of 'abcde') await new Promise((resolve) => client.write(text, resolve))
      const record = records[changed] as Buffer
      const at = (bit >> 3) % record.length
      record.writeUInt8(record.readUInt8(at) ^ (1 << (bit & 7)), at)
      raw.end(Buffer.concat(records))
      expect((await readAll(transport)).bytes.toString()).toBe('abcde'.slice(0, changed))
    })
    await fc.assert(property, { numRuns: 60 })
  })

  it('encrypts no more than a piece ahead for clients that do not read', async () => {
    const { open } = await start()
    const [slow, leaving] = [await open(), await open()]
    const sent = randomBytes(40_000_000)
    const onSent = vi.fn()
    for (const { transport, raw } of [slow, leaving]) {
      raw.pause()
      transport.send([sent], onSent)
      await vi.waitUntil(() => transport.socket.writableLength > 0, 20_000)
      expect(transport.socket.writableLength).toBeLessThan(2 * tlsPieceBytes)
      expect(transport.unsentBytes).toBeGreaterThan(2 * tlsPieceBytes)
    }
    expect(onSent).not.toHaveBeenCalled()
    leaving.transport.socket.destroy()
    await vi.waitFor(() => expect(onSent).toHaveBeenCalledOnce())
    slow.transport.socket.on('drain', () => {
      if (slow.transport.unsentBytes === 0) slow.transport.end(() => {})
    })
    slow.raw.resume()
    expect((await consume(slow.client)).equals(sent)).toBe(true)
    expect(onSent).toHaveBeenCalledTimes(2)
  })

  it('follows key updates, and lets others run during a flood of them', async () => {
    const { client, raw, transport, keyLog } = await (await start()).open()
    const { data, keyUpdate } = recordWriter(keyLog)
    const records = [data('a'), ...Array.from({ length: 1_280 }, keyUpdate), data('b')]
    await new Promise((resolve) => raw.write(Buffer.concat(records), resolve))
    const space = Buffer.alloc(100_000)
    let received = ''
    const filled = (count: number) => {
      received += space.toString('utf8', 0, count)
      return true
    }
    transport.readInto({ space: () => space, filled }).resume()
    let iterations = 0
    for (; received.length < 2 && !transport.socket.destroyed; iterations++) await nextIteration()
    expect([transport.socket.errored, received]).toEqual([null, 'ab'])
    expect(iterations).toBeGreaterThan(10)
    transport.send([Buffer.from('with the new key')])
    expect(String(await once(client, 'data'))).toBe('with the new key')
  })

  it('closes a client that asks for key updates and reads nothing', async () => {
    const { raw, transport, keyLog } = await (await start()).open()
    raw.pause()
    transport.send([Buffer.alloc(40_000_000)])
    const reading = readAll(transport)
    const { keyUpdate } = recordWriter(keyLog)
    while (!transport.socket.destroyed) {
      raw.write(Buffer.concat([keyUpdate(), keyUpdate()]))
      await nextIteration()
    }
    expect((await reading).error?.message).toBe('key updates are not read')
  })
})
