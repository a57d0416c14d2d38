// The version is set in the root's package.json. These are the files that must repeat it.

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'

const root = fileURLToPath(new URL('..', import.meta.url))

/** Each matches the text before a version. */
const inPackages = /"name": "(?:samsa|@samsa\/[a-z-]+)",\s+"version": "/
const inChart = /^(?:version: |appVersion: ")/
const inPages = /samsa[:-]/

export function versionedFiles(): { readonly path: string; readonly text: string }[] {
  const { version, workspaces } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as {
    readonly version: string
    readonly workspaces: readonly string[]
  }
  const withVersion = (name: string, before: RegExp) => {
    const path = join(root, name)
    const place = new RegExp(`(?<=${before.source})\\d+\\.\\d+\\.\\d+`, 'gm')
    return { path, text: readFileSync(path, 'utf8').replace(place, version) }
  }
  return [
    ...workspaces.map((folder) => withVersion(`${folder}/package.json`, inPackages)),
    withVersion('package-lock.json', inPackages),
    withVersion('charts/samsa/Chart.yaml', inChart),
    withVersion('README.md', inPages),
    withVersion('docs/start/install.md', inPages),
    withVersion('docs/start/kubernetes.md', inPages),
  ]
}
