// Completes a command line for a shell: `samsa __complete -- WORDS...`, the last word being typed.
// Prints one candidate a line, with its description after a tab; ':files' asks for file names.

import { parseAddresses } from '@samsa/kafka-client/addresses'
import { Cluster } from '@samsa/kafka-client/cluster'
import { listGroups } from '@samsa/kafka-client/groups'
import { readClientConfig } from './client-config.ts'
import type { Command, CommandEntry } from './command.ts'
import { helpOption } from './command.ts'
import { chosenCluster, readContexts } from './contexts.ts'
import { familyOf, findCommand } from './find.ts'
import { type Io, write } from './io.ts'
import { type OptionTable, optionName } from './options.ts'

/** Short, because the user is waiting after pressing Tab. */
const clusterTimeoutMs = 1_500

/**
 * Names that are a single literal word in every shell. Any client may name a group '$(reboot)', and
 * bash inserts completions unquoted.
 */
const plainName = /^[\p{L}\p{N}_.][\p{L}\p{N}_.:@%+=,/-]*$/u

interface Candidate {
  readonly text: string
  readonly help?: string
}
type CompletionKind = 'topics' | 'groups' | 'contexts' | 'files'

export async function complete(
  words: readonly string[],
  entries: readonly CommandEntry[],
  io: Io,
): Promise<void> {
  const found = await candidates(words, entries)
  const typed = words.at(-1) ?? ''
  if (found === 'files') return await write(io.stdout, ':files\n')
  const all =
    typeof found === 'string'
      ? (await lookUp(found, words, io)).filter(({ text }) => plainName.test(text))
      : found
  const matching = all.filter(({ text }) => text.startsWith(typed))
  const lines = matching.map(({ text, help = '' }) => (help === '' ? text : `${text}\t${help}`))
  await write(io.stdout, lines.map((line) => `${line}\n`).join(''))
}

async function candidates(
  words: readonly string[],
  entries: readonly CommandEntry[],
): Promise<readonly Candidate[] | CompletionKind> {
  const [first = ''] = words
  if (words.length <= 1) return firstWords(entries)
  const family = familyOf(first, entries)
  if (family.length > 0 && words.length === 2) {
    return family.map(({ name, summary }) => ({ text: name.split(' ')[1] ?? '', help: summary }))
  }
  const found = findCommand(words, entries)
  return found === undefined ? [] : ofCommand(await found.entry.load(), found.args)
}

function firstWords(entries: readonly CommandEntry[]): Candidate[] {
  const names = new Map<string, string>()
  for (const { name, summary } of entries) {
    const [first = '', second] = name.split(' ')
    if (!names.has(first)) names.set(first, second === undefined ? summary : `${first} commands`)
  }
  return [...names].map(([text, help]) => ({ text, help }))
}

function ofCommand(
  command: Command,
  args: readonly string[],
): readonly Candidate[] | CompletionKind {
  const options: OptionTable = { ...command.options, ...helpOption }
  const typed = args.at(-1) ?? ''
  const valued = valuedOption(options, args.at(-2) ?? '')
  if (valued !== undefined) return valuesOf(valued[0], valued[1].placeholder ?? '')
  if (typed.startsWith('-')) {
    return Object.entries(options)
      .filter(([key, { repeats }]) => repeats === true || !args.includes(optionName(key)))
      .map(([key, { help }]) => ({ text: optionName(key), help }))
  }
  // The topic of `produce` is followed by files.
  const [first = '', rest] = command.positionals.split(' ')
  const isFirstProvided = args.slice(0, -1).some((word, at) => {
    if (word.startsWith('-')) return /^(-t|--topic)/.test(word)
    return valuedOption(options, args[at - 1] ?? '') === undefined
  })
  return valuesOf('', rest !== undefined && isFirstProvided ? rest : first)
}

function valuedOption(options: OptionTable, word: string) {
  return Object.entries(options).find(
    ([key, { short, placeholder }]) =>
      placeholder !== undefined && (word === optionName(key) || word === `-${short}`),
  )
}

function valuesOf(key: string, placeholder: string): readonly Candidate[] | CompletionKind {
  if (/^[\w-]+(\|[\w-]+)+$/.test(placeholder)) {
    return placeholder.split('|').map((text) => ({ text }))
  }
  if (key === 'context') return 'contexts'
  if (key === 'group' || /<group/.test(placeholder)) return 'groups'
  if (key === 'topic' || /topic/.test(placeholder)) return 'topics'
  return /file|directory/i.test(placeholder) ? 'files' : []
}

/** Empty on any error, such as a cluster that does not answer: completion cannot display errors. */
async function lookUp(
  kind: CompletionKind,
  words: readonly string[],
  io: Io,
): Promise<Candidate[]> {
  const { env = {} } = io
  try {
    if (kind === 'contexts') return [...readContexts(env).contexts.keys()].map((text) => ({ text }))
    const { bootstrapServer, commandConfig } = chosenCluster(clusterOptionsOf(words), env)
    const cluster = new Cluster({
      bootstrap: parseAddresses(bootstrapServer),
      requestTimeoutMs: clusterTimeoutMs,
      signal: io.signal,
      security: await readClientConfig(commandConfig, { env }),
    })
    try {
      if (kind === 'groups')
        return (await listGroups(cluster)).map((one) => ({ text: one.groupId }))
      const topics = await cluster.refresh(null)
      return topics.filter((one) => !one.isInternal).map(({ name }) => ({ text: name }))
    } finally {
      cluster.close()
    }
  } catch {
    return []
  }
}

function clusterOptionsOf(words: readonly string[]) {
  const valueOf = (...names: string[]) => {
    const at = words.findLastIndex((word) => names.includes(word))
    return at < 0 || at >= words.length - 2 ? undefined : words[at + 1]
  }
  return {
    bootstrapServer: valueOf('-b', '--bootstrap-server'),
    commandConfig: valueOf('--command-config'),
    context: valueOf('--context'),
  }
}
