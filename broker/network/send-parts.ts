// Sends a response that has ranges of files in it. The socket must not be written to meanwhile.

import type { Socket } from 'node:net'
import type { FileRange, ResponsePart } from '../file-range.ts'
import type { ChunkPool } from './chunk-pool.ts'
import { fileBytesPerIterationMax, filePieceBytes } from './limits.ts'
import { descriptorOf } from './socket-reader.ts'

const noBytes = Buffer.alloc(0)

/** Resolves once the kernel has all bytes. After a rejection the frame is incomplete. */
export async function sendParts(
  socket: Socket,
  parts: readonly ResponsePart[],
  pool: ChunkPool,
): Promise<void> {
  let unbrokenBytes = 0
  /** Bytes before the next range, which go out with it. */
  let head: Buffer = noBytes
  for (const part of parts) {
    if (Buffer.isBuffer(part)) {
      if (head.length > 0) await write(socket, head)
      head = part
      continue
    }
    for (let done = 0; done < part.length; ) {
      // Bytes that Node still has for the socket must not be overtaken.
      const descriptor = socket.writableLength === 0 ? descriptorOf(socket) : null
      const sent = descriptor === null ? 0 : part.sendNow(descriptor, head, done)
      if (sent < head.length) await write(socket, head.subarray(sent))
      const bytes =
        sent > head.length ? sent - head.length : await sendPiece(socket, part, done, pool)
      head = noBytes
      done += bytes
      unbrokenBytes += bytes
      if (unbrokenBytes < fileBytesPerIterationMax) continue
      unbrokenBytes = 0
      await new Promise((resolve) => setImmediate(resolve))
    }
  }
  if (head.length > 0) await write(socket, head)
}

/**
 * Sends a few bytes the ordinary way, which waits for the disk and for room in the socket, and
 * reports errors. Returns their number.
 */
async function sendPiece(
  socket: Socket,
  range: FileRange,
  start: number,
  pool: ChunkPool,
): Promise<number> {
  const length = Math.min(filePieceBytes, range.length - start)
  const chunk = pool.acquire(length)
  try {
    const piece = chunk.buffer.subarray(0, length)
    await range.read(piece, start)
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
