// The Samsa versions that the month tests run: this checkout, and the released commit that users
// upgrade from, which is extracted from the git history once and kept in .cache.

import { existsSync, mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { run } from '../conformance/processes.ts'
import { cacheDir, repositoryDir, samsaMain } from '../conformance/target.ts'

/** Every later release must open the data of these commits. */
export const releasedCommits = ['269dc6f', '38a3b9f', '9b81077', '8baaf59', 'd2d2ee4'] as const
export const [releasedCommit] = releasedCommits
/** A rolling upgrade, and the way back, exist only from this one. */
export const lastRelease = releasedCommits[4]

export interface Program {
  readonly name: string
  readonly nodePath: string
  readonly main: string
}

function programIn(directory: string, name: string): Program {
  return {
    name,
    nodePath: join(directory, 'node_modules/.bin/node'),
    main: join(directory, 'cli/from-source.js'),
  }
}

export const thisProgram: Program = {
  ...programIn(repositoryDir, 'this checkout'),
  main: samsaMain,
}

export async function releasedProgram(commit: string = releasedCommit): Promise<Program> {
  const directory = join(cacheDir, 'released', commit)
  if (!existsSync(directory)) await checkOut(commit, directory)
  return programIn(directory, commit)
}

async function checkOut(commit: string, directory: string): Promise<void> {
  const made = `${directory}.new-${process.pid}`
  rmSync(made, { recursive: true, force: true })
  mkdirSync(made, { recursive: true })
  const archive = join(made, 'archive.tar')
  const { stdout } = await run('git', ['archive', commit], { cwd: repositoryDir })
  writeFileSync(archive, stdout)
  await run('tar', ['-xf', archive, '-C', made])
  rmSync(archive)
  await run('npm', ['ci', '--no-audit', '--no-fund'], { cwd: made, timeoutMs: 600_000 })
  renameSync(made, directory)
}
