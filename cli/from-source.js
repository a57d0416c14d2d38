#!/usr/bin/env node
// Starts samsa: the build of an installed package, or that of a checkout, which is made again when
// its source has changed. This file is plain JavaScript, so that old Node versions print a message
// instead of a stack trace. The built program starts at main.js, which checks the version, too.

import { existsSync } from 'node:fs'
import { fileURLToPath, pathToFileURL } from 'node:url'

const majorMin = 26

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
} else if (Number.parseInt(process.versions.node, 10) >= majorMin) {
  const { currentBuild } = await import('./checkout-build.js')
  const folder = currentBuild(fileURLToPath(new URL('..', import.meta.url)))
  const program = process.argv[2] === '__test-node' ? 'test-node' : 'main'
  // No build without the bundler or the right to write. The source also reports its own errors.
  await import(folder === null ? './main.ts' : pathToFileURL(`${folder}/cli/${program}.js`).href)
} else {
  process.stderr.write(
    `samsa: Node ${process.versions.node} is too old: ${majorMin} or newer is ` +
      "needed. On Linux with glibc, 'npm ci' (without --ignore-scripts) brings one " +
      "for 'npm start' and 'npm run samsa'.\n",
  )
  process.exitCode = 1
}
