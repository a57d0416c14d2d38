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

/** What node:zlib returns with `info: true`; its types do not say so. */
interface WithEngine {
  buffer: Buffer
  engine: { bytesWritten: number }
}

export const zstd: Codec = {
  decompress(bytes, outputBytesMax) {
    const frames: Buffer[] = []
    let position = 0
    let outputBytesLeft = outputBytesMax
    // node:zlib silently stops after one frame, but a batch may have several.
    do {
      if (frames.length === framesMax) throw new Error(`more than ${framesMax} frames`)
      const chunkBytesMax = frames.length === 0 ? outputBytesLeft : furtherChunkBytes
      const frame = decompressFrame(bytes.subarray(position), outputBytesLeft, chunkBytesMax)
      frames.push(frame.buffer)
      outputBytesLeft -= frame.buffer.length
      position += frame.engine.bytesWritten
    } while (position < bytes.length)
    return frames.length === 1 && frames[0] !== undefined ? frames[0] : Buffer.concat(frames)
  },

  compress(bytes, level) {
    const { zstdCompressSync, constants } = zlib()
    if (level === undefined) return zstdCompressSync(bytes)
    return zstdCompressSync(bytes, { params: { [constants.ZSTD_c_compressionLevel]: level } })
  },
}

function decompressFrame(bytes: Buffer, outputBytesMax: number, chunkBytesMax: number): WithEngine {
  const result: unknown = zlib().zstdDecompressSync(bytes, {
    info: true,
    // Zero would mean no limit, and a further frame may hold nothing.
    maxOutputLength: Math.max(outputBytesMax, 1),
    chunkSize: outputChunkBytes(bytes.length, Math.min(chunkBytesMax, outputBytesMax)),
  })
  return result as WithEngine
}
