// Sends responses. As much as the socket takes goes straight to its descriptor. Only what cannot be
// sent that way goes through Node's stream, which also reports the errors.

import { writeSync, writevSync } from 'node:fs'
import type { Socket } from 'node:net'
import { native } from '@samsa/proto/record/native'
import type { ResponsePart } from '../runtime/file-range.ts'
import type { ChunkPool } from './chunk-pool.ts'
import { fileBytesPerIterationMax, filePieceBytes, partsPerIterationMax } from './limits.ts'
import { descriptorOf } from './socket-reader.ts'

/** Larger buffers may get memory of their own instead of a part of Node's pool. */
const joinedBytesMax = 4095

/**
 * Sends the buffers in one vectored write. `onSent` is called when the kernel has them or the
 * socket has failed, usually before this returns.
 */
export function sendBuffers(socket: Socket, chunks: readonly Buffer[], onSent?: () => void): void {
  const buffers = joinedIfSmall(chunks)
  const cursor: Cursor = { index: 0, start: 0 }
  const first = advance(buffers, cursor, writeNow(socket, buffers))
  if (first === undefined) return onSent?.()
  if (buffers.length === 1) return void socket.write(first.subarray(cursor.start), onSent)
  const rest = [first.subarray(cursor.start), ...buffers.slice(cursor.index + 1)]
  socket.cork()
  for (const [index, buffer] of rest.entries()) {
    socket.write(buffer, index === rest.length - 1 ? onSent : undefined)
  }
  socket.uncork()
}

/** Node's work for each buffer of a write costs more than a small copy, most of all with TLS. */
function joinedIfSmall(buffers: readonly Buffer[]): readonly Buffer[] {
  if (buffers.length === 1) return buffers
  let bytes = 0
  for (const { length } of buffers) bytes += length
  if (bytes > joinedBytesMax) return buffers
  const joined = Buffer.allocUnsafe(bytes)
  let at = 0
  for (const buffer of buffers) {
    joined.set(buffer, at)
    at += buffer.length
  }
  return [joined]
}

/**
 * Sends the buffers in writes of up to `pieceBytes`, one after the other; the socket must not be
 * written to meanwhile. TLS encrypts all of a write at once, into memory that the connection keeps
 * until it closes. After a rejection the frame is incomplete.
 */
export async function sendInPieces(
  socket: Socket,
  buffers: readonly Buffer[],
  pieceBytes: number,
): Promise<void> {
  const cursor: Cursor = { index: 0, start: 0 }
  let buffer = advance(buffers, cursor, 0)
  while (buffer !== undefined) {
    let written: Promise<void> | undefined
    socket.cork()
    for (let room = pieceBytes; room > 0 && buffer !== undefined;) {
      const slice = buffer.subarray(cursor.start, cursor.start + room)
      room -= slice.length
      buffer = advance(buffers, cursor, slice.length)
      if (room > 0 && buffer !== undefined) socket.write(slice)
      else written = write(socket, slice)
    }
    socket.uncork()
    await written
  }
}

/** Returns the number of bytes sent. Never waits, because the descriptor is non-blocking. */
function writeNow(socket: Socket, buffers: readonly Buffer[]): number {
  const descriptor = descriptorOf(socket)
  // Bytes that Node still has for the socket must not be overtaken.
  if (descriptor === null || socket.writableLength > 0) return 0
  const only = buffers.length === 1 ? buffers[0] : undefined
  try {
    return only === undefined ? writevSync(descriptor, buffers) : writeSync(descriptor, only)
  } catch {
    // The socket is full or has failed; the stream deals with both.
    return 0
  }
}

/** The first byte that is not sent yet. */
interface Cursor {
  index: number
  start: number
}

/**
 * Sends a response that has ranges of files in it; the socket must not be written to meanwhile.
 * Resolves once the kernel has all bytes. After a rejection the frame is incomplete.
 */
export async function sendParts(
  socket: Socket,
  parts: readonly ResponsePart[],
  pool: ChunkPool,
  onProgress?: () => void,
): Promise<void> {
  // Bytes that Node still has for the socket must not be overtaken.
  if (socket.writableLength > 0) await write(socket, Buffer.alloc(0))
  const cursor: Cursor = { index: 0, start: 0 }
  let part = advance(parts, cursor, 0)
  while (part !== undefined) {
    const sent =
      sendNow(socket, parts, cursor) || (await sendCopy(socket, part, cursor.start, pool))
    onProgress?.()
    part = advance(parts, cursor, sent)
    if (part !== undefined) await nextTurn(socket)
  }
}

/** Moves the cursor, also past empty parts. Returns its part, or undefined at the end. */
function advance<Part extends ResponsePart>(
  parts: readonly Part[],
  cursor: Cursor,
  bytes: number,
): Part | undefined {
  cursor.start += bytes
  for (;;) {
    const part = parts[cursor.index]
    if (part === undefined || cursor.start < part.length) return part
    cursor.start -= part.length
    cursor.index++
  }
}

/**
 * Sends what one event-loop iteration may, without waiting, and returns the number of bytes. In one
 * native call: JavaScript between two ranges would find the processor's caches cold each time.
 */
function sendNow(socket: Socket, parts: readonly ResponsePart[], cursor: Cursor): number {
  const descriptor = descriptorOf(socket)
  if (descriptor === null || native.sendSpans === undefined) return 0
  const spans: (Buffer | number)[] = []
  let bytesLeft = fileBytesPerIterationMax
  let hasMore = false
  for (let { index, start } = cursor; index < parts.length && !hasMore; index++, start = 0) {
    const part = parts[index] as ResponsePart
    const rest = part.length - start
    if (rest === 0) continue
    const isBuffer = Buffer.isBuffer(part)
    const source = isBuffer ? part : part.descriptorNow()
    const bytes = index - cursor.index < partsPerIterationMax ? Math.min(rest, bytesLeft) : 0
    hasMore = source === null || bytes < rest
    if (source !== null && bytes > 0)
      spans.push(source, isBuffer ? start : part.position + start, bytes)
    bytesLeft -= bytes
  }
  return native.sendSpans(descriptor, spans, hasMore)
}

/** Resolves in a later event-loop iteration, when the socket has room, has failed or is closed. */
function nextTurn(socket: Socket): Promise<void> {
  return new Promise((resolve) => {
    const proceed = () => {
      socket.off('close', proceed)
      resolve()
    }
    // The listener also keeps `proceed` from being collected.
    socket.on('close', proceed)
    const descriptor = descriptorOf(socket)
    if (descriptor === null || native.whenWritable?.(descriptor, proceed) !== true)
      setImmediate(proceed)
  })
}

/**
 * Sends the rest of a buffer, or a few bytes of a range, the ordinary way, which waits for the disk
 * and for room in the socket, and reports errors. Returns the number of bytes.
 */
async function sendCopy(
  socket: Socket,
  part: ResponsePart,
  start: number,
  pool: ChunkPool,
): Promise<number> {
  if (Buffer.isBuffer(part)) {
    await write(socket, part.subarray(start))
    return part.length - start
  }
  const length = Math.min(filePieceBytes, part.length - start)
  const chunk = pool.acquire(length)
  try {
    const piece = chunk.buffer.subarray(0, length)
    await part.read(piece, start)
    await write(socket, piece)
    return length
  } finally {
    chunk.release()
  }
}

function write(socket: Socket, buffer: Buffer): Promise<void> {
  return new Promise((resolve, reject) => {
    socket.write(buffer, (error) => (error ? reject(error) : resolve()))
  })
}
