// lz4 (codec 3): one frame of the LZ4 frame format, by lz4-napi. The native reader has no output
// limit and accepts a missing end mark, so the frame is scanned here first: its blocks bound the
// output size, and if that bound is too high their sequences are counted. A frame without
// checksums, as Kafka's own clients write, is decompressed block by block: the native frame
// reader's output is freed only when the event loop turns, so each further output would need fresh
// pages.

import { DecompressedSizeError } from '../record-error.ts'
import type { Codec } from './codec.ts'
import { lazyModule } from './lazy-module.ts'

const native = lazyModule('lz4-napi')

const frameMagic = 0x184d2204
const frameHeaderBytesMin = 7
const contentSizePosition = 6
const contentSizeBytes = 8
const flag = {
  dictionary: 0x01,
  contentChecksum: 0x04,
  contentSize: 0x08,
  blockChecksum: 0x10,
  independentBlocks: 0x20,
}
const blockStored = 0x8000_0000
/** A byte of a match length stands for at most 255 bytes of output. */
const expansionMax = 255

/**
 * Frame headers with version 1, independent blocks, no checksum except the header's own, and no
 * content size: one for each block size.
 */
const plainHeaders: ReadonlySet<number> = new Set([0x604082, 0x6050fb, 0x606051, 0x607073])
const headerPosition = 4
/**
 * How close a match may be to the end of a block. Readers copy several bytes at once, so some Java
 * readers refuse a block whose last match has less input after its literals, or begins or ends
 * closer to the end of the output buffer, which has the frame's maximum block size.
 */
const inputAfterLiteralsMin = 8
const roomAtMatchMin = 12
const roomAfterMatchMin = 5

/** Most blocks to decompress one by one, at 4 us per call. */
const singleBlocksMax = 64

interface Block {
  start: number
  end: number
  isStored: boolean
  /** Decompressed size, as an upper bound or exact, like `Frame.outputBytes`. */
  outputBytes: number
}

/** What a walk does with each block: bound its size, count it exactly, or check its end. */
type Walk = 'bound' | 'count' | 'check'

interface Frame {
  flags: number
  blocks: readonly Block[]
  size: number
  /**
   * Decompressed size: an upper bound from the sizes of the blocks, or exact if they were counted.
   */
  outputBytes: number
}

export const lz4: Codec = {
  decompress(bytes, outputBytesMax) {
    let frame = walkFrame(bytes, 'bound')
    if (frame.outputBytes > outputBytesMax) frame = walkFrame(bytes, 'count')
    if (frame.outputBytes > outputBytesMax) {
      throw new DecompressedSizeError(frame.outputBytes, outputBytesMax)
    }
    const isPlain = plainHeaders.has(bytes.readUIntBE(headerPosition, 3))
    const output =
      isPlain && frame.blocks.length <= singleBlocksMax
        ? decompressBlocks(bytes, frame.blocks)
        : native().decompressFrameSync(bytes.subarray(0, frame.size))
    // The walk and the native reader must agree, or the limit would hold for one of them only.
    if (output.length > outputBytesMax) throw new Error('more inside than was counted')
    return output
  },

  checkForReaders(bytes) {
    const { flags } = walkFrame(bytes, 'check')
    // Java's reader unpacks each block by itself.
    if ((flags & flag.independentBlocks) === 0) throw new Error('its blocks depend on each other')
  },

  compress(bytes) {
    return native().compressFrameSync(bytes)
  },
}

function decompressBlocks(bytes: Buffer, blocks: readonly Block[]): Buffer {
  const [first] = blocks
  if (first === undefined) return Buffer.alloc(0)
  if (blocks.length === 1) return decompressBlock(bytes, first)
  return Buffer.concat(blocks.map((block) => decompressBlock(bytes, block)))
}

function decompressBlock(bytes: Buffer, { start, end, isStored, outputBytes }: Block): Buffer {
  if (isStored) return bytes.subarray(start, end)
  // The native function expects the decompressed size before the block.
  const block = Buffer.allocUnsafe(4 + end - start)
  block.writeUInt32LE(outputBytes)
  bytes.copy(block, 4, start, end)
  return native().uncompressSync(block)
}

/**
 * Finds the end of the frame and how much it holds. Bytes after it are ignored, as Java's reader
 * does.
 */
function walkFrame(bytes: Buffer, mode: Walk): Frame {
  const { flags, blockBytesMax, headerBytes, contentBytes } = frameHeader(bytes)
  const blockChecksumBytes = (flags & flag.blockChecksum) === 0 ? 0 : 4
  let position = headerBytes
  let outputBytes = 0
  const blocks: Block[] = []
  for (;;) {
    if (bytes.length - position < 4) throw new Error('the frame has no end')
    const word = bytes.readUInt32LE(position)
    position += 4
    if (word === 0) break
    const start = position
    const end = start + (word & ~blockStored)
    position = end + blockChecksumBytes
    if (position > bytes.length) throw new Error('a block goes past the end')
    if (end - start > blockBytesMax) throw new Error('a block is larger than the header allows')
    const isStored = word >= blockStored
    if (mode === 'check' && !isStored) checkBlockEnd(bytes, start, end, blockBytesMax)
    const blockBytes = Math.min(blockOutput(bytes, start, end, isStored, mode), blockBytesMax)
    outputBytes += blockBytes
    // One block beyond the limit is kept, to show that there are too many.
    if (blocks.length <= singleBlocksMax) {
      blocks.push({ start, end, isStored, outputBytes: blockBytes })
    }
  }
  // The native reader may allocate the size that the header declares.
  if (contentBytes > outputBytes) throw new Error(`${contentBytes} bytes cannot be inside`)
  const size = position + ((flags & flag.contentChecksum) === 0 ? 0 : 4)
  if (size > bytes.length) throw new Error('the checksum of the content is missing')
  return { flags, blocks, size, outputBytes }
}

interface FrameHeader {
  flags: number
  blockBytesMax: number
  headerBytes: number
  /** Decompressed size as declared in the header; 0 if absent. */
  contentBytes: number
}

function frameHeader(bytes: Buffer): FrameHeader {
  if (bytes.length < frameHeaderBytesMin) throw new Error('no room for a frame header')
  if (bytes.readUInt32LE(0) !== frameMagic) throw new Error('not an LZ4 frame')
  const flags = bytes.readUInt8(4)
  const blockSizeCode = (bytes.readUInt8(5) >> 4) & 0x07
  if (flags >> 6 !== 1) throw new Error(`frame version ${flags >> 6}`)
  if ((flags & flag.dictionary) !== 0) throw new Error('the frame needs a dictionary')
  if (blockSizeCode < 4) throw new Error(`block size code ${blockSizeCode}`)
  const hasContentSize = (flags & flag.contentSize) !== 0
  const headerBytes = frameHeaderBytesMin + (hasContentSize ? contentSizeBytes : 0)
  if (bytes.length < headerBytes) throw new Error('no room for a frame header')
  const contentBytes = hasContentSize ? Number(bytes.readBigUInt64LE(contentSizePosition)) : 0
  return { flags, blockBytesMax: 2 ** (8 + 2 * blockSizeCode), headerBytes, contentBytes }
}

function blockOutput(
  bytes: Buffer,
  start: number,
  end: number,
  stored: boolean,
  mode: Walk,
): number {
  if (stored) return end - start
  return mode === 'count' ? countSequences(bytes, start, end) : (end - start) * expansionMax
}

function countSequences(bytes: Buffer, start: number, end: number): number {
  let size = 0
  walkSequences(bytes, start, end, (literals, match) => {
    size += literals + match
  })
  return size
}

function checkBlockEnd(bytes: Buffer, start: number, end: number, room: number): void {
  let size = 0
  let hasEnded = false
  walkSequences(bytes, start, end, (literals, match, rest) => {
    size += literals
    hasEnded = match === 0
    if (hasEnded) return
    const isNear = rest < inputAfterLiteralsMin || size + roomAtMatchMin > room
    size += match
    if (isNear || size + roomAfterMatchMin > room) throw new Error('a match is too near to the end')
  })
  if (!hasEnded) throw new Error('a block ends with a match')
}

/**
 * Sequences: a token, more literal length, literals, then (but for the last) an offset and more
 * match length. `rest` is what follows the literals.
 */
function walkSequences(
  bytes: Buffer,
  start: number,
  end: number,
  visit: (literals: number, match: number, rest: number) => void,
): void {
  let position = start
  while (position < end) {
    const token = byteAt(bytes, position++)
    let literals = token >> 4
    if (literals === 15) {
      let more = 255
      while (more === 255 && position < end) literals += more = byteAt(bytes, position++)
    }
    position += literals
    const rest = end - position
    if (rest <= 0) return visit(literals, 0, rest)
    position += 2
    let match = (token & 0x0f) + 4
    if (match === 19) {
      let more = 255
      while (more === 255 && position < end) match += more = byteAt(bytes, position++)
    }
    visit(literals, match, rest)
  }
}

function byteAt(bytes: Buffer, position: number): number {
  return bytes[position] ?? 0
}
