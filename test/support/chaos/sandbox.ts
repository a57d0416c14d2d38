// Runs a program in its own namespaces for networks, mounts and processes. There it can cut links
// and mount disks without affecting the machine, and everything is removed with the last process.
// Needs root and util-linux; otherwise the program runs without a sandbox, and a message says so.

import { spawn } from 'node:child_process'
import { runTool, toolWorks } from './run-tool.ts'

const insideMark = 'SAMSA_FAULT_SANDBOX'
const namespaces = ['--net', '--mount', '--pid', '--fork', '--kill-child', '--mount-proc']

/** The required tools, with their packages in Debian. */
const packagesOfTools: Readonly<Record<string, string>> = {
  unshare: 'util-linux',
  nsenter: 'util-linux',
  ip: 'iproute2',
  tc: 'iproute2',
  nft: 'nftables',
}

/** Whether this process is in a sandbox and may change networks and disks. */
export function isInSandbox(): boolean {
  return process.env[insideMark] === '1'
}

/** Whether runInSandbox() started this process, with or without a sandbox. */
export function isSandboxSettled(): boolean {
  return process.env[insideMark] !== undefined
}

/** Runs the command in a sandbox if possible; resolves with its exit code. */
export async function runInSandbox(command: string, args: readonly string[]): Promise<number> {
  const reason = whyNone()
  const isPossible = reason === undefined
  if (!isPossible) console.warn(`*** ${reason}: faults of networks and disks are left out ***`)
  const [program, ...rest] = isPossible
    ? ['unshare', ...namespaces, command, ...args]
    : [command, ...args]
  const env = { ...process.env, [insideMark]: isPossible ? '1' : '0' }
  const child = spawn(program, rest, { stdio: 'inherit', env })
  for (const signal of ['SIGINT', 'SIGTERM'] as const)
    process.on(signal, () => child.kill('SIGKILL'))
  return new Promise((resolve, reject) => {
    child.once('error', reject)
    child.once('exit', (code) => resolve(code ?? 1))
  })
}

/** The reason why no sandbox is possible; undefined if it is. */
function whyNone(): string | undefined {
  if (process.getuid?.() !== 0) return 'not root'
  const missing = Object.keys(packagesOfTools).filter(
    (tool) => !toolWorks('sh', '-c', 'command -v "$0"', tool),
  )
  if (missing.length > 0) {
    const packages = new Set(missing.map((tool) => packagesOfTools[tool]))
    const fix = `apt-get install ${[...packages].join(' ')}`
    return `${missing.join(', ')} not found (${fix})`
  }
  const works = toolWorks('unshare', ...namespaces, 'true')
  return works ? undefined : 'this system lets nobody make namespaces (unshare fails)'
}

/**
 * Call this once inside: enables the loopback interface, and a private directory for network names.
 */
export function settleInSandbox(): void {
  // The first process of a namespace ignores signals without a handler.
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(130))
  runTool('ip', 'link', 'set', 'lo', 'up')
  runTool('mkdir', '-p', '/run/netns')
  runTool('mount', '-t', 'tmpfs', 'tmpfs', '/run/netns')
}
