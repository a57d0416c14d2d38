// Bytes of a response that stay in their file until they are sent, so that the kernel can pass them
// from the page cache to a socket without a copy. The log makes such ranges for the network.

export interface FileRange {
  readonly position: number
  readonly length: number
  /**
   * The file's descriptor, to be used at once: later it may be another file's. Null if the range
   * must be read instead, which also reports the errors.
   */
  descriptorNow(): number | null
  /** Fills the buffer from `start` on. Rejects if the range was truncated or deleted meanwhile. */
  read(buffer: Buffer, start: number): Promise<void>
}

/** A part of a response. */
export type ResponsePart = Buffer | FileRange
