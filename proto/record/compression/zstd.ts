// zstd (codec 4), by node:zlib, which enforces the output limit itself. A frame may ask for a
// window of up to 128 MiB, as levels 20 to 22 do; its pages take memory only once they are used.

import type { Codec } from './codec.ts'
import { outputChunkBytes, zlib } from './zlib-options.ts'

/**
 * Writers produce one frame, or one per flush. Each frame needs its own decompressor, however small
 * it is: without a limit, a batch of empty frames could block a thread for a long time.
 */
const framesMax = 100
/** Output chunk size for frames after the first; otherwise each could allocate a MiB. */
const furtherChunkBytes = 64 * 1024

const frameMagic = 0xfd2f_b528
/** Its last four bits are free. */
const skippableMagic = 0x184d_2a50

export const zstd: Codec = {
  decompress(bytes, outputBytesMax) {
    const frames: Buffer[] = []
    let position = 0
    let outputBytesLeft = outputBytesMax
    do {
      if (frames.length === framesMax) throw new Error(`more than ${framesMax} frames`)
      const chunkBytesMax = frames.length === 0 ? outputBytesLeft : furtherChunkBytes
      const end = frameEnd(bytes, position)
      const frame = decompressFrame(bytes.subarray(position, end), outputBytesLeft, chunkBytesMax)
      frames.push(frame)
      outputBytesLeft -= frame.length
      position = end
    } while (position < bytes.length)
    return frames.length === 1 && frames[0] !== undefined ? frames[0] : Buffer.concat(frames)
  },

  compress(bytes, level) {
    const { zstdCompressSync, constants } = zlib()
    if (level === undefined) return zstdCompressSync(bytes)
    return zstdCompressSync(bytes, { params: { [constants.ZSTD_c_compressionLevel]: level } })
  },
}

/**
 * By the sizes in its headers (RFC 8878, 3.1). node:zlib does not tell where a frame ends, and may
 * go on through any number of frames.
 */
export function frameEnd(bytes: Buffer, start: number): number {
  let at = start
  const take = (count: number) => {
    if (at + count > bytes.length) throw new Error('the frame is cut short')
    at += count
    return at - count
  }
  const magic = bytes.readUInt32LE(take(4))
  if (magic >>> 4 === skippableMagic >>> 4) {
    take(bytes.readUInt32LE(take(4)))
    return at
  }
  if (magic !== frameMagic) throw new Error('not a zstd frame')
  const flags = bytes.readUInt8(take(1))
  const [isSingleSegment, hasChecksum] = [(flags & 0x20) !== 0, (flags & 0x04) !== 0]
  const [windowBytes, dictionaryBytes] = [isSingleSegment ? 0 : 1, (1 << (flags & 3)) >> 1]
  const contentSizeBytes = flags >> 6 === 0 ? 1 - windowBytes : 1 << (flags >> 6)
  take(windowBytes + dictionaryBytes + contentSizeBytes)
  for (let isLast = false; !isLast;) {
    const header = bytes.readUIntLE(take(3), 3)
    const isRepeatedByte = (header & 6) === 2
    take(isRepeatedByte ? 1 : header >> 3)
    isLast = (header & 1) === 1
  }
  take(hasChecksum ? 4 : 0)
  return at
}

function decompressFrame(bytes: Buffer, outputBytesMax: number, chunkBytesMax: number): Buffer {
  return zlib().zstdDecompressSync(bytes, {
    // Zero would mean no limit, and a further frame may hold nothing.
    maxOutputLength: Math.max(outputBytesMax, 1),
    chunkSize: outputChunkBytes(bytes.length, Math.min(chunkBytesMax, outputBytesMax)),
  })
}
