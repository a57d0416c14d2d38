// Reads the JSON body of a request, up to a size limit.

import type { IncomingMessage } from 'node:http'
import { HttpError } from './errors.ts'

export async function readFields(request: IncomingMessage, bytesMax: number): Promise<unknown> {
  const tooLarge = new HttpError(413, `more than ${bytesMax} bytes were sent`)
  if (Number(request.headers['content-length'] ?? 0) > bytesMax) throw tooLarge
  const chunks: Buffer[] = []
  let size = 0
  for await (const chunk of request as AsyncIterable<Buffer>) {
    size += chunk.length
    if (size > bytesMax) throw tooLarge
    chunks.push(chunk)
  }
  try {
    return JSON.parse(Buffer.concat(chunks).toString('utf8'))
  } catch {
    throw new HttpError(400, 'the request is not valid JSON')
  }
}
