// Responses over real loopback sockets; those with ranges of files with and without proto/native.

import { spawnSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync, writeSync } from 'node:fs'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { buffer as bytesOf } from 'node:stream/consumers'
import { fileURLToPath } from 'node:url'
import { ChunkPool } from '@samsa/broker/network/chunk-pool'
import { fileBytesPerIterationMax } from '@samsa/broker/network/limits'
import { sendBuffers, sendParts } from '@samsa/broker/network/send-parts'
import { descriptorOf } from '@samsa/broker/network/socket-reader'
import type { FileRange } from '@samsa/broker/runtime/file-range'
import { native } from '@samsa/proto/record/native'
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { rangeOf } from '../../../support/disk/file-ranges.ts'

const MiB = 1024 * 1024
const built = { ...native }
const isBuilt = built.whenWritable !== undefined
const large = randomBytes(3 * MiB + 1)
const small = Buffer.from('small')
/** More than the kernel buffers for a client that does not read. */
const endless = () => Array<FileRange>(1_000).fill(rangeOf(large))

afterEach(() => void Object.assign(native, built))

async function socketPair(): Promise<{ socket: Socket; client: Socket }> {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const client = connect((server.address() as AddressInfo).port, '127.0.0.1')
  const [socket] = (await once(server, 'connection')) as [Socket]
  server.close()
  for (const each of [socket, client]) {
    each.on('error', () => {})
    onTestFinished(() => void each.destroy())
  }
  return { socket, client }
}

describe('buffers', () => {
  it('that the socket takes are sent at once, without its stream', async () => {
    const { socket, client } = await socketPair()
    const write = vi.spyOn(socket, 'write')
    const onSent = vi.fn()
    sendBuffers(socket, [small], onSent)
    sendBuffers(socket, [small, Buffer.alloc(0), small], onSent)
    expect(onSent).toHaveBeenCalledTimes(2)
    expect(write).not.toHaveBeenCalled()
    socket.end()
    expect(String(await bytesOf(client))).toBe('smallsmallsmall')
  })

  it.each([
    ['a few large ones', Array<Buffer>(12).fill(large)],
    ['more than one write holds', Array.from({ length: 9_000 }, () => randomBytes(4_001))],
  ])('follow in order when the socket is full: %s', async (_, buffers) => {
    const { socket, client } = await socketPair()
    const sent: string[] = []
    sendBuffers(socket, buffers, () => sent.push('first'))
    sendBuffers(socket, [small], () => sent.push('second'))
    expect(sent).toEqual([])
    const [received] = await Promise.all([bytesOf(client), once(socket.end(), 'finish')])
    expect(received.equals(Buffer.concat([...buffers, small]))).toBe(true)
    expect(sent).toEqual(['first', 'second'])
  })

  it('do not overtake what the stream still has', async () => {
    const { socket, client } = await socketPair()
    socket.cork()
    socket.write('earlier')
    sendBuffers(socket, [small])
    socket.end()
    expect(String(await bytesOf(client))).toBe('earliersmall')
  })

  it('are released when the client has reset the connection, which is reported', async () => {
    const { socket, client } = await socketPair()
    const failed = once(socket, 'error')
    client.resetAndDestroy()
    await new Promise<void>((resolve) => sendBuffers(socket, Array(12).fill(large), resolve))
    expect(await failed).toEqual([expect.objectContaining({ syscall: expect.any(String) })])
  })

  it('are released when the socket is closed, and reach no later owner of its descriptor', async () => {
    const closed = await socketPair()
    closed.socket.destroy()
    await once(closed.client.resume(), 'close')
    const { socket, client } = await socketPair()
    await new Promise<void>((resolve) => sendBuffers(closed.socket, [small], resolve))
    socket.end()
    expect(await bytesOf(client)).toHaveLength(0)
  })
})

describe.each([
  ['as built', {}],
  ['if waiting natively fails', { whenWritable: () => false }],
  ['without proto/native', { sendSpans: undefined, whenWritable: undefined }],
])('%s', (_, replaced) => {
  async function begin() {
    Object.assign(native, replaced)
    return { ...(await socketPair()), pool: new ChunkPool() }
  }

  it('sends all parts in order, after what the stream still has', async () => {
    const { socket, client, pool } = await begin()
    const closed = { ...rangeOf(large), descriptorNow: () => null }
    const parts = [small, rangeOf(large), large, closed, small, rangeOf(large), small]
    socket.cork()
    socket.write('earlier')
    const sending = sendParts(socket, parts, pool).then(() => socket.end('later'))
    socket.uncork()
    const expected = ['earlier', small, large, large, large, small, large, small, 'later']
    const [received] = await Promise.all([bytesOf(client), sending])
    expect(received.equals(Buffer.concat(expected.map((each) => Buffer.from(each))))).toBe(true)
    expect(pool.usedBytes).toBe(0)
  })

  it.each(['socket', 'client'] as const)('rejects when the %s is closed meanwhile', async (end) => {
    const { pool, ...pair } = await begin()
    const sending = sendParts(pair.socket, endless(), pool)
    await once(pair.client, 'readable')
    pair[end].destroy()
    await expect(sending).rejects.toThrow(/destroyed|ended|ECONNRESET|EPIPE|ECANCELED/)
    expect(pool.usedBytes).toBe(0)
    expect(pair.socket.listenerCount('close')).toBe(0)
  })

  it('rejects when a range is gone', async () => {
    const { socket, pool } = await begin()
    const gone = {
      ...rangeOf(large),
      descriptorNow: () => null,
      read: () => Promise.reject(new Error('cut')),
    }
    await expect(sendParts(socket, [small, gone], pool)).rejects.toThrow('cut')
  })
})

it('waits for a full socket without copying', async () => {
  const { socket, client } = await socketPair()
  const write = vi.spyOn(socket, 'write')
  const parts = [...endless().slice(0, 8), ...Array<Buffer>(200).fill(small)]
  const sending = sendParts(socket, parts, new ChunkPool()).then(() => socket.end())
  const [received] = await Promise.all([bytesOf(client), sending])
  expect(received.length).toBe(8 * large.length + 200 * small.length)
  expect(write.mock.calls.length === 0).toBe(isBuilt)
})

it('sends a limited amount per iteration, and flushes only the last bytes', async () => {
  const { socket } = await socketPair()
  const calls: [number, boolean][] = []
  const sendSpans: typeof native.sendSpans = (_socket, spans, hasMore) => {
    const lengths = spans.filter((_, at) => at % 3 === 2) as number[]
    const bytes = lengths.reduce((sum, length) => sum + length, 0)
    calls.push([bytes, hasMore])
    return bytes
  }
  Object.assign(native, { sendSpans })
  const range = { ...rangeOf(small), length: 2 * fileBytesPerIterationMax }
  const sending = sendParts(socket, [range, small, Buffer.alloc(0)], new ChunkPool())
  await new Promise((resolve) => process.nextTick(resolve))
  expect(calls).toHaveLength(1)
  await sending
  const full = [fileBytesPerIterationMax, true]
  expect(calls).toEqual([full, full, [small.length, false]])
})

it('sends no page that the page cache lacks', async () => {
  const { socket } = await socketPair()
  const range = rangeOf(small)
  const { position } = range
  const file = range.descriptorNow() ?? -1
  // A hole is in no cache until it is read.
  writeSync(file, small, 0, small.length, 64 * MiB)
  const send = (from: number) =>
    native.sendSpans?.(descriptorOf(socket) ?? -1, [file, from, MiB, small, 0, 1], false) ?? 0
  expect(send(32 * MiB)).toBe(0)
  expect(send(position) > 0).toBe(isBuilt)
  expect(send(position)).toBeLessThan(MiB)
  expect(send(8 * MiB)).toBe(0)
  expect(send(64 * MiB)).toBe(isBuilt ? small.length : 0)
})

it('proto/native refuses a closed descriptor and bytes outside a buffer', async () => {
  expect(native.whenWritable?.(2 ** 30, () => {}) ?? false).toBe(false)
  expect(native.sendSpans?.(2 ** 30, [small, 0, 1], false) ?? 0).toBe(0)
  const descriptor = descriptorOf((await socketPair()).socket) ?? -1
  for (const spans of [
    [small, 1, small.length],
    [small, -1, 1],
    [2 ** 30, 0, 1],
  ]) {
    expect(native.sendSpans?.(descriptor, spans, false) ?? 0).toBe(0)
  }
})

it('an exception after a native wait is uncaught, and its thread ends cleanly', () => {
  const nativePath = fileURLToPath(new URL('../../../../proto/record/native.ts', import.meta.url))
  const inThread = `
    const net = require('node:net')
    const { native } = require(${JSON.stringify(nativePath)})
    const server = net.createServer((socket) => {
      globalThis.fail = () => process.nextTick(() => { throw new Error('thrown') })
      if (!native.whenWritable?.(socket._handle.fd, fail)) fail()
    })
    server.listen(0, '127.0.0.1', () => net.connect(server.address().port, '127.0.0.1'))`
  const program = `new (require('node:worker_threads').Worker)(process.argv[1], { eval: true })
    .on('error', (error) => console.log(error.message))`
  const run = spawnSync(process.execPath, ['-e', program, inThread], { timeout: 30_000 })
  expect([run.status, run.stdout.toString()]).toEqual([0, 'thrown\n'])
})

it.runIf(isBuilt)('a native wait that finds no memory is refused, and nothing crashes', () => {
  const folder = mkdtempSync(join(tmpdir(), 'samsa-no-memory-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const failing = join(folder, 'failing.c')
  writeFileSync(failing, 'void *__wrap_realloc(void *old, unsigned long size) { return 0; }')
  const env = { ...process.env, CFLAGS: `-O0 -Wl,--wrap=realloc ${failing}` }
  spawnSync('sh', ['proto/native/build.sh', folder], { env })
  // The socket is writable, so the next turn of the event loop looks for its callback.
  const program = `const net = require('node:net')
    const server = net.createServer((socket) => {
      console.log(require(process.argv[1]).whenWritable(socket._handle.fd, () => {}))
      setImmediate(() => setImmediate(() => process.exit(0)))
    })
    server.listen(0, '127.0.0.1', () => net.connect(server.address().port, '127.0.0.1'))`
  const run = spawnSync(process.execPath, ['-e', program, join(folder, 'records.node')])
  expect([run.status, run.stdout.toString()]).toEqual([0, 'false\n'])
})
