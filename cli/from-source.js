#!/usr/bin/env node
// Starts samsa: from the TypeScript source in a checkout, or from the build in an installed
// package. This file is plain JavaScript, so that old Node versions print a message instead of a
// stack trace. The compiled program starts at main.js, which makes the same version check. Enables
// V8's compile cache, so that the source is not compiled again at every start.

import { existsSync } from 'node:fs'
import module from 'node:module'
import { fileURLToPath } from 'node:url'

const majorMin = 22
const minorMin = 19
const [major = 0, minor = 0] = process.versions.node.split('.').map(Number)

if (/[\\/]node_modules[\\/]/.test(fileURLToPath(import.meta.url))) {
  // Installed: Node runs no TypeScript there, and the package has the built program.
  const built = new URL('../dist/cli/main.js', import.meta.url)
  if (existsSync(built)) {
    await import(built.href)
  } else {
    process.stderr.write(
      "samsa: this package holds the source alone, which Node does not run here. Run 'npm pack' in " +
        'a checkout and install the .tgz file that it makes.\n',
    )
    process.exitCode = 1
  }
} else if (major > majorMin || (major === majorMin && minor >= minorMin)) {
  // Set in the environment, so that worker threads and the nodes of `dev` inherit it.
  process.env.NODE_COMPILE_CACHE ??= fileURLToPath(
    new URL('../node_modules/.cache/samsa', import.meta.url),
  )
  module.enableCompileCache(process.env.NODE_COMPILE_CACHE)
  await import('./main.ts')
} else {
  process.stderr.write(
    `samsa: Node ${process.versions.node} is too old: ${majorMin}.${minorMin} or newer is ` +
      'needed. ' +
      "'npm ci' (without --ignore-scripts) brings one for 'npm start' and 'npm run samsa'.\n",
  )
  process.exitCode = 1
}
