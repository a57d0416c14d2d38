// Decompresses the body of a message, which producers compress from 4 KiB on. Large bodies are
// decompressed in Node's thread pool, except for LZ4, which is fast enough.

import { promisify } from 'node:util'
import { unzip, unzipSync, zstdDecompress } from 'node:zlib'
import { compressionIds, decompress } from '../record/compression/codecs.ts'
import { frameEnd } from '../record/compression/zstd.ts'
import { refuse } from './codes.ts'
import { plainBytesMax } from './limits.ts'
import { sysFlags } from './message.ts'

const inlineBytesMax = 128 * 1024
const types = { lz4: 1, zstd: 2 }

/** Rejects with a RocketMqError. */
export async function plainBody(body: Buffer, sysFlag: number): Promise<Buffer> {
  if ((sysFlag & sysFlags.compressed) === 0) return body
  const type = (sysFlag >> 8) & 7
  try {
    if (type === types.lz4) return decompress(compressionIds.lz4, body, plainBytesMax)
    // Throws for a frame that is cut short, of which Node 26.0 would return a part.
    if (type === types.zstd) frameEnd(body, 0)
    const inPool = type === types.zstd ? promisify(zstdDecompress) : promisify(unzip)
    return inline(body, type) ?? (await inPool(body, { maxOutputLength: plainBytesMax }))
  } catch {
    const text = `the body cannot be decompressed, or has more than ${plainBytesMax} bytes then`
    return refuse('MESSAGE_ILLEGAL', text)
  }
}

/** Null if the body is large or damaged: the thread pool finds out which. */
function inline(body: Buffer, type: number): Buffer | null {
  if (body.length > inlineBytesMax) return null
  try {
    if (type === types.zstd) return decompress(compressionIds.zstd, body, inlineBytesMax)
    return unzipSync(body, { maxOutputLength: inlineBytesMax })
  } catch {
    return null
  }
}
