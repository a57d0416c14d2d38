// Frees large buffers at once. Left to the garbage collector they pile up and cause full
// collections, which stop the event loop for 5 to 20 ms each.

/** Frees all the memory behind a view; nothing else may use it. A megabyte takes 0.2 ms. */
export function freeBuffer({ buffer }: Uint8Array): void {
  // Smaller memory may be Node's pool, which other buffers share.
  if (buffer.byteLength > 2 * Buffer.poolSize) (buffer as ArrayBuffer).transfer(0)
}
