// The interface of a compression codec; codecs.ts lists the implementations.

export interface Codec {
  /** Decompresses `bytes` to at most `outputBytesMax`; may throw any error on damage. */
  decompress(bytes: Buffer, outputBytesMax: number): Buffer
  /** Throws for input that `decompress` accepts but other readers refuse. */
  checkForReaders?(bytes: Buffer): void
  compress(bytes: Buffer, level?: number): Buffer
}
