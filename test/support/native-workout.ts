// A program that calls every function of the C module at the given path, with good and bad input.
// Prints the names of those that it has not called.

import assert from 'node:assert'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { openSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { dirname, join } from 'node:path'
import { descriptorOf, listeningDescriptorOf } from '@samsa/broker/network/socket-reader'
import { native } from '@samsa/proto/record/native'
import { packedBatches } from '../fuzz/targets/packed-batches.ts'
import { Random } from '../simulation/shared/random.ts'

const [path = '', seed = '1'] = process.argv.slice(2)
const built = createRequire(import.meta.url)(path) as Record<string, (...all: unknown[]) => unknown>
const uncalled = new Set(Object.keys(built))
for (const [name, call] of Object.entries(built)) {
  const noted = (...all: unknown[]) => {
    uncalled.delete(name)
    return call(...all)
  }
  Object.assign(native, { [name]: noted })
}
const random = new Random(Number(seed))
/** The module refers to them only weakly. */
const callbacks: (() => void)[] = []
/** Memory of its own, so that the sanitizer knows where it ends. */
const exactly = (size: number) => Buffer.from(new Uint8Array(randomBytes(size)).buffer)

async function batches(): Promise<void> {
  const target = await packedBatches.open()
  for (let run = 0; run < 3_000; run++) await target.run(target.make(random))
  for (let size = 0; size < 100; size++) native.checkRecords?.(exactly(size), 1_000, 0, 1, false)
}

function checksumsAndCiphers(): void {
  for (const size of [...Array(40).keys(), 767, 768, 769, 24_575, 24_576, 24_577, 100_000]) {
    const bytes = exactly(size)
    for (const start of [0, 1, 7, size + 1]) native.crc32c?.(bytes, start, size + 5, 0)
    const [key, nonce, associated, tag] = [exactly(32), exactly(12), exactly(8), exactly(16)]
    native.aesGcm?.(true, key, nonce, associated, bytes, tag)
    assert.notEqual(native.aesGcm?.(false, key, nonce, associated, bytes, tag), false)
    assert.notEqual(native.aesGcm?.(false, key, nonce, associated, bytes, exactly(16)), true)
  }
}

async function filesAndSockets(): Promise<void> {
  const content = exactly(3_000_001)
  const text = exactly(50).fill('x')
  const folder = join(dirname(path), 'made')
  const make = () =>
    native.makeFolder?.(Buffer.from(folder), Buffer.from('a'), Buffer.from('b'), text)
  assert.equal(await make(), 0)
  assert.notEqual(await make(), 0)
  writeFileSync(join(folder, 'file'), content)
  const file = openSync(join(folder, 'file'), 'r')
  native.omitAccessTime?.(file)
  for (let run = 0; run < 200; run++) {
    const [start, length] = [random.integer(0, 100), random.integer(0, 70_000)]
    const position = random.integer(0, content.length + 100_000)
    native.readCached?.(file, exactly(65_536), start, length, position, random.chance(0.5))
  }
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  assert.equal(native.acceptWaiting?.(listeningDescriptorOf(server) ?? -1), -1)
  const client = connect((server.address() as AddressInfo).port, '127.0.0.1').resume()
  const [socket] = (await once(server, 'connection')) as [Socket]
  const descriptor = descriptorOf(socket) ?? -1
  let sentBytes = 0
  for (let run = 0; run < 200; run++) {
    const spans = Array.from({ length: random.integer(0, 70) }, () =>
      random.chance(0.5)
        ? [file, random.integer(0, content.length), random.integer(1, 100_000)]
        : [exactly(1_000), random.integer(0, 500), random.integer(1, 510)],
    )
    sentBytes += native.sendSpans?.(descriptor, spans.flat(), false) ?? 0
    await new Promise<void>((resolve) => {
      callbacks.push(resolve)
      assert(native.whenWritable?.(descriptor, resolve))
    })
    if (random.chance(0.1)) native.forgetFile?.(file)
  }
  assert(sentBytes > 0 && callbacks.length > 0)
  client.destroy()
  socket.destroy()
  server.close()
}

await batches()
checksumsAndCiphers()
await filesAndSockets()
native.yieldThread?.()
native.heldMs?.()
native.trimMemory?.()
console.log(`not called: ${[...uncalled].join(', ')}`)
