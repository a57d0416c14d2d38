// The format of an encrypted file: frames, each encrypted and authenticated separately with its own
// nonce, and never rewritten. Frames do not cross block boundaries, so any position can be found by
// reading the beginnings of a few blocks. Pure, except for the random nonces.

import { createCipheriv, createDecipheriv, type KeyObject, randomBytes } from 'node:crypto'
import { crc32 } from 'node:zlib'
import { fileHeaderBytes } from './file-header.ts'
import type { PlainBytes } from './plain-bytes.ts'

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
const algorithm = 'aes-256-gcm'
const sizeAt = 6
const nonceAt = 8
const checksumAt = 20
export const frameHeadBytes = 24
const tagBytes = 16
/** Size of a frame without its data. */
const overheadBytes = frameHeadBytes + tagBytes

/** A position in the plain file, and the corresponding one (`at`) in the stored file. */
export interface Place {
  readonly position: number
  readonly at: number
}

export interface Frame extends Place {
  readonly sizeBytes: number
  /** End of its bytes in the plain file; reduced if a cut follows the frame. */
  end: number
  /** Where it ends in the stored file. */
  readonly endAt: number
}

/** Encrypted bytes to append, and the end of the file after them. */
export interface Frames {
  readonly pieces: Buffer[]
  readonly end: Place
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

/** Encrypts up to `bytesMax` bytes into frames to be appended at `from`. */
export function encryptFrames(
  key: KeyObject,
  from: Place,
  plain: PlainBytes,
  bytesMax: number,
): Frames {
  const pieces: Buffer[] = []
  let { position, at } = from
  let left = Math.min(plain.leftBytes, bytesMax)
  while (left > 0) {
    const start = nextFrameAt(at)
    if (start > Math.max(at, fileHeaderBytes)) pieces.push(Buffer.alloc(start - at))
    const sizeBytes = Math.min(left, blockEnd(start) - start - 2 * overheadBytes)
    encryptFrame(key, { position, plain: plain.take(sizeBytes) }, pieces)
    position += sizeBytes
    at = start + overheadBytes + sizeBytes
    left -= sizeBytes
  }
  return { pieces, end: { position, at } }
}

/** A cut: an empty frame, to be stored at `at`, that truncates the plain file to `position`. */
export function encryptCut(key: KeyObject, position: number, at: number): Frames {
  const pieces: Buffer[] = []
  const start = Math.max(at, fileHeaderBytes)
  // Happens only after another cut, in a damaged file.
  const isFull = blockEnd(start) - start < overheadBytes
  if (isFull) pieces.push(Buffer.alloc(blockEnd(start) - start))
  encryptFrame(key, { position, plain: [] }, pieces)
  return { pieces, end: { position, at: start + sizeOf(pieces) } }
}

/** Random bytes that no frame has used. One call for each frame costs half as much as its cipher. */
let unusedRandom = Buffer.alloc(0)

/**
 * A frame's head, filled with random bytes, which provide the nonce. So data that is written again
 * after a truncation or crash gets a new nonce without any stored state. This is safe because each
 * file has its own key and at most 2^32 frames.
 */
function randomHead(): Buffer {
  if (unusedRandom.length === 0) unusedRandom = randomBytes(256 * frameHeadBytes)
  const head = unusedRandom.subarray(0, frameHeadBytes)
  unusedRandom = unusedRandom.subarray(frameHeadBytes)
  return head
}

function encryptFrame(
  key: KeyObject,
  { position, plain }: { position: number; plain: readonly Buffer[] },
  pieces: Buffer[],
): void {
  const head = randomHead()
  head.writeUIntBE(position, 0, sizeAt)
  head.writeUInt16BE(sizeOf(plain), sizeAt)
  head.writeUInt32BE(crc32(head.subarray(0, checksumAt)), checksumAt)
  const cipher = createCipheriv(algorithm, key, head.subarray(nonceAt, checksumAt))
  cipher.setAAD(head.subarray(0, nonceAt))
  pieces.push(head)
  for (const buffer of plain) pieces.push(cipher.update(buffer))
  cipher.final()
  pieces.push(cipher.getAuthTag())
}

function sizeOf(buffers: readonly Buffer[]): number {
  let sum = 0
  for (const buffer of buffers) sum += buffer.length
  return sum
}

/**
 * Parses the frames in `stored`, which begins at `at` and ends with a block or the file. Invalid
 * bytes are skipped one by one, because after damage the start of the next frame is unknown.
 */
export function framesIn(stored: Buffer, at: number): Frame[] {
  const frames: Frame[] = []
  let last: Frame | undefined
  for (let from = 0; from + overheadBytes <= stored.length; ) {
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

/** Decrypts the frame that begins at `from`; null if it fails authentication. */
export function decryptFrame(key: KeyObject, stored: Buffer, from: number): Buffer | null {
  const bytesAt = from + frameHeadBytes
  const tagAt = bytesAt + stored.readUInt16BE(from + sizeAt)
  const nonce = stored.subarray(from + nonceAt, from + checksumAt)
  const decipher = createDecipheriv(algorithm, key, nonce, { authTagLength: tagBytes })
  decipher.setAAD(stored.subarray(from, from + nonceAt))
  decipher.setAuthTag(stored.subarray(tagAt, tagAt + tagBytes))
  const plain = decipher.update(stored.subarray(bytesAt, tagAt))
  try {
    decipher.final()
    return plain
  } catch {
    // Node's error for a failed authentication has no code to test for.
    return null
  }
}
