// The format of an encrypted file: frames, each encrypted and authenticated separately with its own
// nonce, and never rewritten. Frames do not cross block boundaries, so any position can be found by
// reading the beginnings of a few blocks. Pure, except for the random nonces.

import { randomBytes } from 'node:crypto'
import { crc32 } from 'node:zlib'
import { assert } from '../../runtime/assert.ts'
import { fileHeaderBytes } from './file-header.ts'
import { type FrameCipher, type FrameParts, tagBytes } from './frame-cipher.ts'
import { PlainBytes } from './plain-bytes.ts'

/**
 * Reads decrypt whole frames, and each costs some 5 us: 1 GB took 0.84 CPU-s in blocks of 16 KiB,
 * 0.54 in 64 KiB, 0.49 in 128 KiB (2-core VM, Node 24).
 */
export const blockBytes = 64 * 1024

/*
 * The fields of a frame, with their sizes in bytes:
 * position 6 | size 2 | nonce 12 | CRC-32 of these 4 | encrypted bytes | tag 16
 *
 * Position and size give the frame's range in the plain file. An empty frame (a cut) records a
 * truncation: the previous frame's bytes from that position on are void. The checksum distinguishes
 * frames from the leftovers of a crash; the tag authenticates the bytes and their position.
 */
const sizeAt = 6
const nonceAt = 8
const nonceBytes = 12
const checksumAt = nonceAt + nonceBytes
export const frameHeadBytes = 24
/** Size of a frame without its data. */
const overheadBytes = frameHeadBytes + tagBytes

/** A position in the plain file, and the corresponding one (`at`) in the stored file. */
export interface FramePosition {
  readonly position: number
  readonly at: number
}

export interface Frame extends FramePosition {
  readonly sizeBytes: number
  /** End of its bytes in the plain file; reduced if a cut follows the frame. */
  end: number
  /** Where it ends in the stored file. */
  readonly endAt: number
}

/** Encrypted bytes to append, and the end of the file after them. */
export interface Frames {
  readonly stored: Buffer
  readonly end: FramePosition
}

export function blockStart(at: number): number {
  return at - (at % blockBytes)
}

function blockEnd(at: number): number {
  return blockStart(at) + blockBytes
}

/** Where the next frame begins: each block keeps room for a cut behind its last frame. */
export function nextFrameAt(at: number): number {
  const from = Math.max(at, fileHeaderBytes)
  return blockEnd(from) - from > 2 * overheadBytes ? from : blockEnd(from)
}

/** Enough memory for the frames of this many plain bytes, wherever they begin. */
export function storedBytesMax(plainBytes: number): number {
  const framesMax = Math.ceil(plainBytes / (blockBytes - 2 * overheadBytes)) + 1
  // Before each frame may lie the unused end of a block.
  return plainBytes + framesMax * 3 * overheadBytes
}

/** Encrypts the next `count` bytes into frames to be appended at `from`, made in `memory`. */
export function encryptFrames(
  cipher: FrameCipher,
  from: FramePosition,
  { plain, count }: { readonly plain: PlainBytes; readonly count: number },
  memory: Buffer = Buffer.allocUnsafe(storedBytesMax(count)),
): Frames {
  const firstAt = Math.max(from.at, fileHeaderBytes)
  let { position } = from
  let at = firstAt
  for (let left = count; left > 0;) {
    const start = nextFrameAt(at)
    if (start > at) memory.fill(0, at - firstAt, start - firstAt)
    const sizeBytes = Math.min(left, blockEnd(start) - start - 2 * overheadBytes)
    at = start + overheadBytes + sizeBytes
    encryptFrame(cipher, { position, plain }, memory.subarray(start - firstAt, at - firstAt))
    position += sizeBytes
    left -= sizeBytes
  }
  assert(at - firstAt <= memory.length, 'the frames fit into their memory')
  return { stored: memory.subarray(0, at - firstAt), end: count > 0 ? { position, at } : from }
}

/** A cut: an empty frame, to be stored at `at`, that truncates the plain file to `position`. */
export function encryptCut(cipher: FrameCipher, position: number, at: number): Frames {
  const start = Math.max(at, fileHeaderBytes)
  // Happens only after another cut, in a damaged file.
  const isFull = blockEnd(start) - start < overheadBytes
  const unusedBytes = isFull ? blockEnd(start) - start : 0
  const stored = Buffer.alloc(unusedBytes + overheadBytes)
  encryptFrame(cipher, { position, plain: new PlainBytes([]) }, stored.subarray(unusedBytes))
  return { stored, end: { position, at: start + stored.length } }
}

/** Random bytes that no frame has used. A call for each frame would add 6 % of CPU time. */
let unusedRandom = Buffer.alloc(0)

/**
 * Nonces are random, so data that is written again after a truncation or crash gets a new one
 * without any stored state. This is safe because each file has its own key and at most 2^32 frames.
 */
function writeNonce(frame: Buffer): void {
  if (unusedRandom.length === 0) unusedRandom = randomBytes(256 * nonceBytes)
  unusedRandom.copy(frame, nonceAt, 0, nonceBytes)
  unusedRandom = unusedRandom.subarray(nonceBytes)
}

/** Fills all of `frame`, with as many of the plain bytes as it has room for. */
function encryptFrame(
  cipher: FrameCipher,
  { position, plain }: { readonly position: number; readonly plain: PlainBytes },
  frame: Buffer,
): void {
  frame.writeUIntBE(position, 0, sizeAt)
  frame.writeUInt16BE(frame.length - overheadBytes, sizeAt)
  writeNonce(frame)
  frame.writeUInt32BE(crc32(frame.subarray(0, checksumAt)), checksumAt)
  const parts = partsOf(frame, 0)
  plain.copyTo(parts.bytes)
  cipher.encrypt(parts)
}

function partsOf(stored: Buffer, from: number): FrameParts {
  const bytesAt = from + frameHeadBytes
  const tagAt = bytesAt + stored.readUInt16BE(from + sizeAt)
  return {
    nonce: stored.subarray(from + nonceAt, from + checksumAt),
    associated: stored.subarray(from, from + nonceAt),
    bytes: stored.subarray(bytesAt, tagAt),
    tag: stored.subarray(tagAt, tagAt + tagBytes),
  }
}

/**
 * Parses the frames in `stored`, which begins at `at` and ends with a block or the file. Invalid
 * bytes are skipped one by one, because after damage the start of the next frame is unknown.
 */
export function framesIn(stored: Buffer, at: number): Frame[] {
  const frames: Frame[] = []
  let last: Frame | undefined
  for (let from = 0; from + overheadBytes <= stored.length;) {
    const frame = frameIn(stored, from, at, last)
    if (frame === undefined) {
      from++
      continue
    }
    if (last !== undefined && frame.position < last.end) last.end = frame.position
    frames.push(frame)
    last = frame
    from = frame.endAt - at
  }
  return frames
}

function frameIn(
  stored: Buffer,
  from: number,
  at: number,
  last: Frame | undefined,
): Frame | undefined {
  const sizeBytes = stored.readUInt16BE(from + sizeAt)
  const endAt = at + from + overheadBytes + sizeBytes
  if (endAt > Math.min(at + stored.length, blockEnd(at + from))) return undefined
  const position = stored.readUIntBE(from, sizeAt)
  // A cheap test before the checksum; it rejects most candidates after damage.
  if (position > at + from || position + sizeBytes === 0) return undefined
  // Only a cut may have a position before the end of the previous frame.
  if (last !== undefined && position < (sizeBytes === 0 ? last.position : last.end))
    return undefined
  if (!isFrameHead(stored, from)) return undefined
  return { position, at: at + from, sizeBytes, end: position + sizeBytes, endAt }
}

export function isFrameHead(stored: Buffer, from: number): boolean {
  const checksum = crc32(stored.subarray(from, from + checksumAt))
  return stored.readUInt32BE(from + checksumAt) === checksum
}

/** Decrypts the frame that begins at `from`, in place; null if it fails authentication. */
export function decryptFrame(cipher: FrameCipher, stored: Buffer, from: number): Buffer | null {
  const parts = partsOf(stored, from)
  return cipher.decrypt(parts) ? parts.bytes : null
}
