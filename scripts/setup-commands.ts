// Runs the commands of the set-up scripts.

import { spawnSync } from 'node:child_process'
import { repositoryDir } from '../test/support/conformance/target.ts'

export function works(command: string, args: readonly string[]): boolean {
  return spawnSync(command, [...args], { stdio: 'ignore' }).status === 0
}

/** Ends the process if the command fails. */
export function must(
  command: string,
  args: readonly string[],
  cwd = repositoryDir,
  more: Readonly<Record<string, string>> = {},
): void {
  const env = { ...process.env, DEBIAN_FRONTEND: 'noninteractive', ...more }
  const done = spawnSync(command, [...args], { cwd, env, stdio: ['ignore', 'inherit', 'inherit'] })
  if (done.status === 0) return
  const reason = done.error === undefined ? `ended with ${done.status}` : done.error.message
  console.error(`setup: ${[command, ...args].join(' ')}: ${reason}`)
  process.exit(1)
}

export function installFromCondaForge(prefix: string, wanted: string): void {
  const channel = ['--override-channels', '--channel', 'conda-forge']
  must('micromamba', ['create', '--yes', '--quiet', '--prefix', prefix, ...channel, wanted])
}
