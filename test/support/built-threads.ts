// Stands in for broker/runtime/thread-entry.ts in tests (vitest.config.ts): a node in the test's
// process runs the source, and its threads the build. A thread that runs the source loads Node's
// type stripper, which is slow, and whose WebAssembly can crash V8 when the thread ends.

import { pathToFileURL } from 'node:url'
import { currentBuild } from '../../cli/checkout-build.js'
import { repositoryDir } from './conformance/target.ts'

const folder = currentBuild(repositoryDir)
if (folder === null) throw new Error("the program cannot be built: 'npm run build' says why")

export function threadEntry(_handleUrl: string, name: string): URL {
  return pathToFileURL(`${folder}/cli/${name}.js`)
}
