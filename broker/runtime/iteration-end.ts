// Defers work to the end of the event-loop iteration, when all sockets have been read. Unlike with
// `setImmediate`, what that work defers in turn follows at once: a write and the message that
// reports it take one iteration, not two.

type Task = () => void

/** The task that is running, and those that it has caused; null outside of one. */
let running: Task[] | null = null

/** Not for a task that may cause itself again, which would keep the sockets from being read. */
export function atIterationEnd(task: Task): void {
  if (running === null) setImmediate(runWithDeferred, task)
  else running.push(task)
}

/** Runs the task, then all that it has deferred. Call it only from `setImmediate`. */
export function runWithDeferred(task: Task): void {
  running = [task]
  try {
    for (const each of running) each()
  } finally {
    running = null
  }
}
