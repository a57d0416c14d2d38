// A file that encrypts on write and decrypts on read; positions and sizes are those of the plain
// bytes. Supports only appending and truncating. Bytes that fail authentication are never returned:
// they read as zeros, so that the reader's checksums detect them like any other damage.

import type { KeyObject } from 'node:crypto'
import { assert } from '../../runtime/assert.ts'
import type { DiskFile } from '../disk.ts'
import { immediateBytesMax } from '../immediate-writes.ts'
import { fileHeaderBytes } from './file-header.ts'
import { FrameCipher } from './frame-cipher.ts'
import { FrameReader } from './frame-reader.ts'
import {
  encryptCut,
  encryptFrames,
  type FramePosition,
  type Frames,
  frameHeadBytes,
  isFrameHead,
  nextFrameAt,
} from './frames.ts'
import { PlainBytes } from './plain-bytes.ts'
import type { ScratchMemory } from './scratch-memory.ts'

/** Bytes encrypted without a break; the event loop runs while they are written. */
const encryptBytesMax = 1024 * 1024

export interface FileKey {
  readonly key: KeyObject
  /** The first bytes of the stored file. */
  readonly header: Buffer
}

export class EncryptedFile implements DiskFile {
  readonly #file: DiskFile
  readonly #memory: ScratchMemory
  readonly #newKey: () => Promise<FileKey | null>
  #cipher: FrameCipher
  #header: Buffer
  #reader: FrameReader
  /** End of the last frame; 0 until the header is written. */
  #end: FramePosition = { position: 0, at: 0 }
  /** An incomplete write may have left bytes after `#end`. */
  #hasRest = false
  /** Frames that the last `writeNow` encrypted but did not write; `write` reuses them. */
  #built: { readonly buffers: readonly Buffer[]; readonly frames: Frames } | null = null

  /** `newKey` is asked before the header is written; null keeps the given key. */
  constructor(
    file: DiskFile,
    { key, header }: FileKey,
    memory: ScratchMemory,
    newKey: () => Promise<FileKey | null>,
  ) {
    this.#file = file
    this.#memory = memory
    this.#newKey = newKey
    this.#cipher = new FrameCipher(key)
    this.#header = header
    this.#reader = new FrameReader(file, this.#cipher, memory)
  }

  async sizeBytes(): Promise<number> {
    return this.#end.position
  }

  /** Finds the end of the plain bytes, given the size of the stored file. */
  async load(storedBytes: number): Promise<void> {
    if (storedBytes < fileHeaderBytes) {
      this.#hasRest = storedBytes > 0
      return
    }
    const last = await this.#reader.lastFrame(storedBytes)
    const end = { position: last?.end ?? 0, at: last?.endAt ?? fileHeaderBytes }
    const restBytes = storedBytes - end.at
    this.#hasRest = restBytes > 0 && (await this.#isTorn(nextFrameAt(end.at), storedBytes))
    // Trailing bytes that are not a torn write count as content, so that the damage is detected.
    this.#end = this.#hasRest ? end : { position: end.position + restBytes, at: end.at + restBytes }
  }

  /** Whether an incomplete frame begins at `at`. */
  async #isTorn(at: number, storedBytes: number): Promise<boolean> {
    if (at + frameHeadBytes > storedBytes) return true
    const head = Buffer.alloc(frameHeadBytes)
    await this.#file.read(head, 0, frameHeadBytes, at)
    return isFrameHead(head, 0)
  }

  async read(buffer: Buffer, start: number, length: number, position: number): Promise<number> {
    const end = this.#end
    const count = Math.min(length, end.position - position)
    if (count <= 0) return 0
    await this.#reader.read(buffer.subarray(start, start + count), position, end)
    return count
  }

  async write(buffers: readonly Buffer[], position: number): Promise<void> {
    assert(position === this.#end.position, `a write at ${position} of ${this.#end.position} bytes`)
    const built = this.#built
    this.#built = null
    if (this.#hasRest) {
      await this.#file.truncate(this.#end.at)
      // After a power loss, the old rest in a longer file would look like damage.
      await this.#file.sync()
    }
    if (this.#end.at === 0) await this.#renewKey()
    this.#hasRest = true
    const plain = new PlainBytes(built?.buffers === buffers ? [] : buffers)
    if (built?.buffers === buffers) await this.#append(built.frames)
    while (plain.leftBytes > 0) {
      const count = Math.min(plain.leftBytes, encryptBytesMax)
      await this.#append(encryptFrames(this.#cipher, this.#end, { plain, count }))
    }
    this.#hasRest = false
  }

  /**
   * Switches to the newest key before the first write. An empty file does not name its key, so the
   * operator may have removed the key that was the newest when the file was opened.
   */
  async #renewKey(): Promise<void> {
    const fileKey = await this.#newKey()
    if (fileKey === null) return
    this.#cipher = new FrameCipher(fileKey.key)
    this.#header = fileKey.header
    this.#reader = new FrameReader(this.#file, this.#cipher, this.#memory)
  }

  writeNow(buffers: readonly Buffer[], position: number): boolean {
    assert(
      position === this.#end.position,
      () => `a write at ${position} of ${this.#end.position} bytes`,
    )
    const plain = new PlainBytes(buffers)
    if (this.#hasRest || this.#end.at === 0 || plain.leftBytes > immediateBytesMax) return false
    const memory = this.#memory.take()
    const frames = encryptFrames(this.#cipher, this.#end, { plain, count: plain.leftBytes }, memory)
    this.#hasRest = true
    const isWritten = this.#file.writeNow(this.#withHeader(frames), this.#end.at)
    // After a partial write, `write` overwrites it with the same frames.
    this.#hasRest = false
    if (isWritten) this.#end = frames.end
    // A copy: thousands of files may wait for the disk, and scratch buffers are large.
    else this.#built = { buffers, frames: { ...frames, stored: Buffer.from(frames.stored) } }
    this.#memory.release(memory)
    return isWritten
  }

  async #append(frames: Frames): Promise<void> {
    await this.#file.write(this.#withHeader(frames), this.#end.at)
    this.#end = frames.end
  }

  #withHeader({ stored }: Frames): Buffer[] {
    return this.#end.at === 0 ? [this.#header, stored] : [stored]
  }

  async truncate(sizeBytes: number): Promise<void> {
    assert(sizeBytes <= this.#end.position, `${this.#end.position} bytes are cut to ${sizeBytes}`)
    this.#built = null
    if (sizeBytes < this.#end.position) await this.#findCut(sizeBytes)
    await this.#file.truncate(this.#end.at)
    this.#hasRest = false
    if (sizeBytes === this.#end.position) return
    // For crash safety the frame with the new end stays whole; a cut frame records the new size.
    this.#hasRest = true
    await this.#append(encryptCut(this.#cipher, sizeBytes, this.#end.at))
    this.#hasRest = false
  }

  /** Moves `#end` back to the end of the frame that holds the last remaining byte. */
  async #findCut(sizeBytes: number): Promise<void> {
    const last =
      sizeBytes > 0 ? await this.#reader.frameBefore(sizeBytes - 1, this.#end) : undefined
    this.#reader.forget()
    this.#end =
      last === undefined
        ? { position: 0, at: 0 }
        : { position: last.position + last.sizeBytes, at: last.endAt }
  }

  sync(): Promise<void> {
    return this.#file.sync()
  }

  commit(): Promise<void> {
    return this.#file.commit?.() ?? this.#file.sync()
  }

  async hasMissingPage(from: number, to: number): Promise<boolean> {
    const end = this.#end
    const first = await this.#reader.frameBefore(from, end)
    const last = to < end.position ? await this.#reader.frameBefore(to, end) : undefined
    const firstAt = first === undefined ? 0 : first.end > from ? first.at : first.endAt
    return this.#file.hasMissingPage(firstAt, last?.at ?? end.at)
  }

  close(): Promise<void> {
    return this.#file.close()
  }
}
