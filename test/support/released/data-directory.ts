// Data directories written by `samsa dev` of a released commit, archived in test/released:
// NAME.tar.gz is the directory, and NAME.json.br its expected content (content.ts).

import { spawnSync } from 'node:child_process'
import { appendFileSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { brotliDecompressSync } from 'node:zlib'
import type { Content } from './content.ts'

export const releasedDataDir = fileURLToPath(new URL('../../released', import.meta.url))

/** Stands for the local path of the data directory in an archive's configuration files. */
export const placeholder = '@DATA@'

export interface ReleasedData {
  /** COMMIT/NAME. */
  readonly name: string
  readonly archive: string
}

export function allReleasedData(): ReleasedData[] {
  return readdirSync(releasedDataDir, { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.tar.gz'))
    .toSorted()
    .map((path) => ({
      name: path.slice(0, -'.tar.gz'.length),
      archive: join(releasedDataDir, path),
    }))
}

export function contentOfReleased({ archive }: ReleasedData): Content {
  const file = archive.replace(/\.tar\.gz$/, '.json.br')
  return JSON.parse(brotliDecompressSync(readFileSync(file)).toString()) as Content
}

/** Unpacks it to a new folder; returns the --data-dir of `samsa dev`, and how many nodes it has. */
export function unpack({ archive }: ReleasedData): { dataDir: string; nodes: number } {
  const folder = mkdtempSync(join(tmpdir(), 'samsa-released-'))
  const { status, stderr } = spawnSync('tar', ['-xzf', archive, '-C', folder])
  if (status !== 0) throw new Error(`tar cannot unpack ${archive}: ${stderr?.toString()}`)
  const dataDir = join(folder, 'data')
  const nodes = readdirSync(dataDir).filter((name) => name.startsWith('node-'))
  for (const node of nodes) {
    const properties = join(dataDir, node, 'server.properties')
    replaceIn(properties, placeholder, dataDir)
    // By default, the offsets of an empty group expire a week after their commit.
    appendFileSync(properties, 'offsets.retention.minutes=2147483647\n')
  }
  return { dataDir, nodes: nodes.length }
}

export function replaceIn(file: string, what: string, by: string): void {
  writeFileSync(file, readFileSync(file, 'utf8').replaceAll(what, by))
}

/** The folder that `unpack` made. */
export function folderOf(dataDir: string): string {
  return dirname(dataDir)
}
