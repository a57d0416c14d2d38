// The guids of schemas, by which records may name them. Confluent's registry stores none, but
// computes it from the schema, so the same must be computed here. Pure.

import { createHash, type Hash } from 'node:crypto'
import { guidOf } from '@samsa/proto/schema/framed'
import { ruleLists } from '@samsa/proto/schema/rule-lists'
import type { Schema } from '../types.ts'
import { contractText } from './contracts.ts'
import type { Fields } from './records.ts'

/** Confluent's guid. It has no separators, so different metadata or rules can have the same. */
export function guidFor(schema: Schema): string {
  const { metadata, ruleSet } = schema
  const words = [
    ...(metadata ? ['\x01', ...wordsOfMetadata({ ...metadata })] : []),
    ...(ruleSet ? ['\x01', ...wordsOfRules(ruleSet)] : []),
  ]
  return guidOf(hashOf(schema).update(words.join('')).digest())
}

/** For a schema whose guid another one has. In format 8 every schema has it. */
export function distinctGuidFor(schema: Schema): string {
  return guidOf(hashOf(schema).update(contractText(schema)).digest())
}

/** The guid of a version's record. Confluent has `md5` there if it has encrypted the metadata. */
export function recordedGuid(value: Fields & Schema): string {
  if (typeof value.guid === 'string') return value.guid
  const md5 = Buffer.from(typeof value.md5 === 'string' ? value.md5 : '', 'base64')
  return md5.length === 16 ? guidOf(md5) : guidFor(value)
}

/** All guids under which a registry may have served a version. */
export function guidsOf(version: Schema & { readonly guid: string }): Iterable<string> {
  if (!version.metadata && !version.ruleSet) return [version.guid]
  return new Set([version.guid, guidFor(version), distinctGuidFor(version)])
}

function hashOf({ schema, references = [] }: Schema): Hash {
  const hash = createHash('md5').update(schema)
  for (const { name, subject, version } of references) {
    const number = Buffer.alloc(4)
    number.writeInt32BE(version)
    hash.update(name).update(subject).update(number)
  }
  return hash
}

function wordsOfMetadata({ tags, properties, sensitive }: Fields): string[] {
  const tagWords = pairsOf(tags).flatMap(([path, names]) => [path, ...setOf(names)])
  return [...tagWords, ...pairsOf(properties).flat(), ...setOf(sensitive)].map(wordOf)
}

function wordsOfRules(ruleSet: Fields): string[] {
  const rules = Object.keys(ruleLists).flatMap((name) => listOf(ruleSet[name]))
  const words = rules.flatMap((one) => {
    const rule: Fields = Object(one)
    return [
      [rule.name, rule.doc, rule.kind ?? 'TRANSFORM', rule.mode ?? 'WRITEREAD', rule.type],
      setOf(rule.tags),
      pairsOf(rule.params).flat(),
      [rule.expr, rule.onSuccess, rule.onFailure, rule.disabled === true ? '\x01' : ''],
    ].flat()
  })
  // Releases of Confluent's registry differ in this name.
  return [...words, ruleSet.enableAt ?? ruleSet.enableOnlyAt].map(wordOf)
}

/** Another registry's record may have any JSON in any place. */
function wordOf(value: unknown): string {
  if (typeof value === 'number' || typeof value === 'boolean') return String(value)
  return typeof value === 'string' ? value : ''
}

function listOf(value: unknown): unknown[] {
  return Array.isArray(value) ? value : []
}

function setOf(value: unknown): string[] {
  return [...new Set(listOf(value).map(wordOf))].sort()
}

function pairsOf(value: unknown): [string, unknown][] {
  return Object.entries(Object(value)).sort(([a], [b]) => (a < b ? -1 : 1))
}
