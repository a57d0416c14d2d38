#!/usr/bin/env node
// The `samsa` program. Checks the Node version, and only then imports everything else, so that an
// old Node prints one clear line instead of a stack trace. Uses only syntax that old Nodes can
// parse.

import { checkNode } from './node-version.ts'

const complaint = checkNode(process.versions.node, import.meta.url)
if (complaint !== undefined) {
  process.stderr.write(`samsa: ${complaint}\n`)
  process.exitCode = 1
} else if (process.argv[2] === '__test-node') {
  const { runTestNode } = await import('./testing/node-main.ts')
  await runTestNode()
} else {
  // Before signals are caught: a restart would lose one that has come.
  const { restartWithMissingFlags } = await import('./v8-flags.ts')
  restartWithMissingFlags()
  const { runProcess } = await loadProcess(process.argv[2])
  await runProcess()
}

/** A build has a second copy of the program for nodes, in fewer files (scripts/build.ts). */
function loadProcess(command: string | undefined): Promise<typeof import('./process.ts')> {
  const isNode = command === 'node' || command === '__broker'
  if (!isNode || import.meta.url.endsWith('.ts')) return import('./process.ts')
  return import(new URL('node.process.js', import.meta.url).href)
}
