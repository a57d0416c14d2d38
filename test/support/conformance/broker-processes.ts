// The processes of a node's several brokers, which are the children of its supervisor (Linux).

import { readFileSync } from 'node:fs'
import { waitFor } from './wait.ts'

/** Empty for a process that has ended. */
function procFile(pid: number, name: string): string {
  try {
    return readFileSync(`/proc/${pid}/${name}`, 'utf8')
  } catch {
    return ''
  }
}

/** By the ids of the brokers that run now. */
export function brokerPids(supervisor: number): Map<number, number> {
  const children = procFile(supervisor, `task/${supervisor}/children`).split(' ').map(Number)
  return new Map(
    children.flatMap((pid) => {
      const id = /__broker\0(\d+)/.exec(procFile(pid, 'cmdline'))?.[1]
      return id === undefined ? [] : [[Number(id), pid] as const]
    }),
  )
}

/** An orphan may never be reaped, and its last thread holds its files. */
export async function allEnded(pids: readonly number[]): Promise<void> {
  const runs = (pid: number) =>
    /^(State:\s+[^Z\s]|Threads:\s+(?!1$)\d)/m.test(procFile(pid, 'status'))
  await waitFor(() => !pids.some(runs), { what: `${pids.join()} to end`, timeoutMs: 60_000 })
}
