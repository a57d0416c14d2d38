// Reads a stream from outside to its end, within a limit.

/** Stops and destroys a stream that has more than `bytesMax`. */
export async function readAll(stream: AsyncIterable<Buffer>, bytesMax: number): Promise<Buffer> {
  const chunks: Buffer[] = []
  let sizeBytes = 0
  for await (const chunk of stream) {
    sizeBytes += chunk.length
    if (sizeBytes > bytesMax) throw new Error(`the answer is too large: over ${bytesMax} bytes`)
    chunks.push(chunk)
  }
  return Buffer.concat(chunks)
}
