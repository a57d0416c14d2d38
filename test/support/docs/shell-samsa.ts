// A `samsa` for shell scripts whose commands run in this process, as starting Node for each one
// would take most of a test's time. Passes on arguments, environment, folder and standard input.

import { chmodSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { join } from 'node:path'
import { runSamsa } from '../cli/run-cli.ts'

const script = (port: number) => `#!/bin/bash
call=$(mktemp -d)
printf '%s\\0' "$PWD" "$@" > "$call/args"
env -0 > "$call/env"
cat > "$call/stdin"
exec 3<> /dev/tcp/127.0.0.1/${port}
echo "$call" >&3
read -r code <&3
cat "$call/stderr" >&2
cat "$call/stdout"
rm -r "$call"
exit "$code"
`

export interface ShellSamsa {
  /** The folder to add to PATH. */
  readonly folder: string
  close(): void
}

export async function startShellSamsa(folder: string): Promise<ShellSamsa> {
  // Commands run one at a time, because the working directory is shared by the whole process.
  let last: Promise<void> = Promise.resolve()
  const server = createServer((socket) => {
    socket.on('error', () => {})
    socket.once('data', (line) => {
      const call = line.toString().trim()
      last = last
        .then(() => carryOut(call))
        .then(
          (code) => void socket.end(`${code}\n`),
          // The script then fails, as there is no exit code.
          () => void socket.destroy(),
        )
    })
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  mkdirSync(folder, { recursive: true })
  const path = join(folder, 'samsa')
  writeFileSync(path, script((server.address() as AddressInfo).port))
  chmodSync(path, 0o755)
  return { folder, close: () => server.close() }
}

async function carryOut(call: string): Promise<number> {
  const texts = (name: string) => readFileSync(join(call, name), 'utf8').split('\0').slice(0, -1)
  const [folder = '', ...args] = texts('args')
  const env = Object.fromEntries(
    texts('env').map((line) => [
      line.slice(0, line.indexOf('=')),
      line.slice(line.indexOf('=') + 1),
    ]),
  )
  const before = process.cwd()
  process.chdir(folder)
  try {
    const { code, bytes, stderr } = await runSamsa(args, {
      input: readFileSync(join(call, 'stdin')),
      env,
    })
    writeFileSync(join(call, 'stdout'), bytes)
    writeFileSync(join(call, 'stderr'), stderr)
    return code
  } finally {
    process.chdir(before)
  }
}
