// Reads and writes Kubernetes objects as YAML or JSON: single ones, several documents and lists.
// Also writes what a conversion has found. Errors never quote the input, which may have Secrets.

import { createReadStream } from 'node:fs'
import { addAbortSignal } from 'node:stream'
import { fileText, visible } from '@samsa/base/text'
import {
  type Finding,
  isPlainObject,
  type Level,
  type PlainObject,
} from '@samsa/operator/strimzi/fields'
import {
  boolYaml11Tag,
  CORE_SCHEMA,
  dump,
  intYaml11Tag,
  loadAll,
  mergeTag,
  YAMLException,
} from 'js-yaml'
import type { Io } from '../command/io.ts'
import { UsageError } from '../errors.ts'

/** kubectl exports some 2 KiB for a topic, and 15 KiB for a user with a certificate. */
const inputBytesMax = 128 * 1024 * 1024
/** With YAML's aliases written out: a few lines of them can stand for billions of values. */
const valuesMax = 5_000_000
const depthMax = 100

/** kubectl reads YAML 1.1. Integers beyond 2^53, such as Long.MAX in a config, stay text. */
const schema = CORE_SCHEMA.withTags(mergeTag, boolYaml11Tag, {
  ...intYaml11Tag,
  resolve(...args: Parameters<typeof intYaml11Tag.resolve>) {
    const value = intYaml11Tag.resolve(...args)
    return typeof value === 'number' && !Number.isSafeInteger(value) ? args[0] : value
  },
})

interface Budget {
  bytes: number
  characters: number
  values: number
}

const tooLarge = 'the input is too large: convert one cluster at a time'

/** `-` is standard input. */
export async function readManifests(paths: readonly string[], io: Io): Promise<PlainObject[]> {
  const left = { bytes: inputBytesMax, characters: inputBytesMax, values: valuesMax }
  const files: PlainObject[][] = []
  for (const path of paths) {
    try {
      const documents = loadAll(fileText(await bytesOf(path, io, left)), { schema })
      spend(documents, left, 0)
      files.push(objectsOf(documents))
    } catch (error) {
      throw new UsageError(`${path === '-' ? 'standard input' : path}: ${reasonOf(error)}`)
    }
  }
  return files.flat()
}

async function bytesOf(path: string, io: Io, left: Budget): Promise<Buffer> {
  const chunks: Buffer[] = []
  const stream = path === '-' ? io.stdin : createReadStream(path)
  for await (const chunk of addAbortSignal(io.signal, stream) as AsyncIterable<Buffer>) {
    left.bytes -= chunk.length
    if (left.bytes < 0) throw new UsageError(tooLarge)
    chunks.push(chunk)
  }
  return Buffer.concat(chunks)
}

function spend(value: unknown, left: Budget, depth: number): void {
  if (typeof value === 'string') left.characters -= value.length
  if (--left.values < 0 || left.characters < 0 || depth > depthMax) throw new UsageError(tooLarge)
  if (typeof value !== 'object' || value === null) return
  for (const [key, one] of Object.entries(value)) {
    left.characters -= key.length
    spend(one, left, depth + 1)
  }
}

function objectsOf(value: unknown): PlainObject[] {
  if (value === null || value === undefined) return []
  if (Array.isArray(value)) return value.flatMap(objectsOf)
  const { kind, apiVersion, items } = isPlainObject(value) ? value : ({} as PlainObject)
  if (typeof kind !== 'string' || typeof apiVersion !== 'string') {
    throw new UsageError('a document is no Kubernetes object: it needs apiVersion and kind')
  }
  return kind.endsWith('List') ? objectsOf(items) : [value as PlainObject]
}

function reasonOf(error: unknown): string {
  if (error instanceof YAMLException) {
    // The rest of a reason names an alias or a tag, which may be a password without quotes.
    const reason = /^[a-z ]*/i.exec(error.reason)?.[0].trim()
    return `line ${(error.mark?.line ?? 0) + 1} is not valid YAML: ${reason}`
  }
  const { code, message } = error as NodeJS.ErrnoException
  return code === 'EISDIR' ? 'it is a folder: name its files, as FOLDER/*.yaml' : message
}

export function manifestText(objects: readonly PlainObject[], { json }: { json: boolean }): string {
  if (json || objects.length === 0) {
    return `${JSON.stringify({ apiVersion: 'v1', kind: 'List', items: objects }, null, 2)}\n`
  }
  return objects.map((one) => `---\n${dump(one, { noRefs: true, lineWidth: -1 })}`).join('')
}

/** The gravest come last, where a terminal still shows them. */
export function reportOf(findings: readonly Finding[]): string {
  const levels: readonly Level[] = ['left out', 'note', 'less safe', 'error']
  const lines = levels
    .flatMap((level) => findings.filter((one) => one.level === level))
    .map((one) => [one.level, one.resource, one.field, one.text].filter(Boolean).join(': '))
    .map((line) => `${visible(line)}\n`)
  return [...new Set(lines)].join('')
}
