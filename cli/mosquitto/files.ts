// Reads mosquitto.conf with the files that it names. Its errors never quote a line: a bridge's has
// a password.

import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { basename, dirname, join, resolve } from 'node:path'
import { fileText } from '@samsa/base/text'
import { UsageError } from '../errors.ts'

export interface Line {
  readonly key: string
  readonly value: string
  readonly file: string
  /** As `file:number`. */
  readonly where: string
}

export interface MosquittoFiles {
  /** With those of `include_dir` in its place. */
  readonly config: readonly Line[]
  /** Users and their hashes. Both are null if the config names no such file. */
  readonly passwords: readonly Line[] | null
  readonly acls: readonly Line[] | null
}

const words = /^(\S+)\s*(.*)$/s
const userAndHash = /^(.*?)\s*:\s*([^:]*)$/s

export function readMosquitto(file: string): MosquittoFiles {
  // The config may come from another machine, or from a container's volume.
  const locate = (path: string) =>
    [resolve(dirname(file), path), join(dirname(file), basename(path))].find(existsSync) ?? path
  const config = linesOf(file, words).flatMap((line) => {
    if (line.key !== 'include_dir') return line
    const dir = locate(line.value)
    const names = attempt(dir, () => readdirSync(dir)).filter((name) => name.endsWith('.conf'))
    const sorted = names.sort((a, b) => (sortKey(a) < sortKey(b) ? -1 : 1))
    return sorted.flatMap((name) => linesOf(join(dir, name), words))
  })
  const only = (key: string, form: RegExp) => {
    const [path, other] = new Set(config.filter((one) => one.key === key).map(({ value }) => value))
    if (other === undefined) return path === undefined ? null : linesOf(locate(path), form)
    throw new UsageError(
      `the listeners differ in their ${key}, but Samsa's share users and ACLs: merge those files`,
    )
  }
  return { config, passwords: only('password_file', userAndHash), acls: only('acl_file', words) }
}

/** As in Mosquitto, A comes before a, and both before B. The last file's option counts. */
function sortKey(name: string): string {
  return name.replace(/./gs, (letter) => letter.toUpperCase() + letter)
}

function linesOf(file: string, form: RegExp): Line[] {
  const text = attempt(file, () => fileText(readFileSync(file)))
  return text.split('\n').flatMap((raw, index) => {
    const [line, where] = [raw.trim(), `${basename(file)}:${index + 1}`]
    if (line === '' || line.startsWith('#')) return []
    const [, key, value = ''] = form.exec(line) ?? []
    if (key === undefined) throw new UsageError(`${where} is not of the form USER:HASH`)
    return { key, value, file, where }
  })
}

function attempt<T>(path: string, read: () => T): T {
  try {
    return read()
  } catch (error) {
    const fix = 'a file that the config names may also lie beside it'
    throw new UsageError(`cannot read ${path} (${fix}): ${(error as Error).message}`)
  }
}
