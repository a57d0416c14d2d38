// Bytes of a response that stay in their file until they are sent, so that the kernel can pass them
// from the page cache to a socket without a copy. The log makes such ranges for the network.

export interface FileRange {
  readonly length: number
  /**
   * Sends `head` and then the range from `start` on to a socket's descriptor, as far as is possible
   * without waiting. Returns the bytes sent of both. Errors are left to `read` and the socket.
   */
  sendNow(socket: number, head: Buffer, start: number): number
  /** Fills the buffer from `start` on. Rejects if the range was truncated or deleted meanwhile. */
  read(buffer: Buffer, start: number): Promise<void>
}

/** A part of a response. */
export type ResponsePart = Buffer | FileRange
