// Runs before all tests: builds the C module again if its source has changed since `npm ci`.

import { spawnSync } from 'node:child_process'
import { globSync, statSync } from 'node:fs'
import { fileURLToPath } from 'node:url'

const folder = fileURLToPath(new URL('../../proto/native/', import.meta.url))
const changedMs = (name: string) => statSync(folder + name, { throwIfNoEntry: false })?.mtimeMs ?? 0

export function setup(): void {
  const sourceMs = Math.max(...globSync('*.{c,h,sh}', { cwd: folder }).map(changedMs))
  if (sourceMs <= changedMs('records.node')) return
  const { status } = spawnSync('sh', [`${folder}build.sh`], { stdio: 'inherit' })
  if (status !== 0 && process.env['CI']) throw new Error('CI needs the C module')
}
