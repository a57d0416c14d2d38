// Entry point of the thread that keeps the indexes of undelivered records (held/hold-indexes.ts).
// Handles one request at a time.

import { parentPort, workerData } from 'node:worker_threads'
import { HoldIndexes, type IndexRequest } from '../held/hold-indexes.ts'
import { bytesOf, type FromHeldThread, movable, outOfPool } from './messages.ts'

const indexes = new HoldIndexes(workerData as number)

function onResponse(request: IndexRequest): FromHeldThread {
  try {
    return { type: 'response', response: indexes.respond(request) }
  } catch (error) {
    return { type: 'failed', message: error instanceof Error ? error.message : String(error) }
  }
}

parentPort?.on('message', (request: IndexRequest) => {
  const reply = onResponse(request)
  if (reply.type === 'response' && reply.response instanceof Uint8Array) {
    const built = outOfPool([reply.response])
    parentPort?.postMessage({ ...reply, response: built[0] }, movable(built))
  } else {
    parentPort?.postMessage(reply)
  }
  // Left to the garbage collector, the batches would cause a full collection every 64 MB.
  for (const memory of movable(bytesOf(request))) memory.transfer(0)
})
