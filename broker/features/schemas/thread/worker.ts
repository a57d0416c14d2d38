// The entry of a thread that works on schemas, one task after the other.

import { parentPort } from 'node:worker_threads'
import { lowerThreadPriority } from '../../../runtime/thread-priority.ts'
import { type Task, Tasks } from './tasks.ts'

const tasks = new Tasks()

lowerThreadPriority()
parentPort?.on('message', (task: Task) => {
  // `respond` never rejects.
  void tasks.respond(task).then((response) => parentPort?.postMessage(response))
})
