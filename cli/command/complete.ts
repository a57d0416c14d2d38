// Completes a command line for a shell: `samsa __complete -- WORDS...`, the last word being typed.
// Prints one candidate a line, with its description after a tab; ':files' asks for file names.

import { parseAddresses } from '@samsa/kafka-client/addresses'
import { Cluster } from '@samsa/kafka-client/cluster'
import type { ConfigResource } from '@samsa/kafka-client/topics/configs'
import { readClientConfig } from './client-config.ts'
import type { CommandEntry } from './command.ts'
import { helpOption } from './command.ts'
import { type Context, chosenCluster, readContexts } from './contexts.ts'
import { familyOf, findCommand } from './find.ts'
import { type Io, write } from './io.ts'
import { groupNames, mqttClientNames, queueNames, subjectNames } from './name-sources.ts'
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
type CompletionKind =
  'topics' | 'groups' | 'queues' | 'subjects' | 'mqtt-clients' | 'contexts' | 'files'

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
  return found === undefined ? [] : await ofCommand(found.entry, found.args)
}

function firstWords(entries: readonly CommandEntry[]): Candidate[] {
  const names = new Map<string, string>()
  for (const { name, summary } of entries) {
    const [first = '', second] = name.split(' ')
    if (!names.has(first)) names.set(first, second === undefined ? summary : `${first} commands`)
  }
  return [...names].map(([text, help]) => ({ text, help }))
}

async function ofCommand(
  entry: CommandEntry,
  args: readonly string[],
): Promise<readonly Candidate[] | CompletionKind> {
  const command = await entry.load()
  const options: OptionTable = { ...command.options, ...helpOption }
  const typed = args.at(-1) ?? ''
  const valued = valuedOption(options, args.at(-2) ?? '')
  const configType = configTypeOf(entry.name, args)
  if (configType !== undefined && /^(config|delete|deleteConfig)$/.test(valued?.[0] ?? '')) {
    return await configCandidates(configType, valued?.[0] === 'config')
  }
  if (valued !== undefined) return valuesOf(valued[0], valued[1].placeholder ?? '')
  if (typed.startsWith('-')) {
    return Object.entries(options)
      .filter(([key, { repeats }]) => repeats === true || !args.includes(optionName(key)))
      .map(([key, { help }]) => ({ text: optionName(key), help }))
  }
  if (configType !== undefined && entry.name.startsWith('config ')) {
    return await configCandidates(configType, entry.name === 'config set')
  }
  // The topic of `produce` is followed by files.
  const [first = '', rest] = command.positionals.split(' ')
  const isFirstProvided = args.slice(0, -1).some((word, at) => {
    if (word.startsWith('-')) return /^(-t|--topic)/.test(word)
    return valuedOption(options, args[at - 1] ?? '') === undefined
  })
  return valuesOf('', rest !== undefined && isFirstProvided ? rest : first)
}

/** Whose configs a command names; undefined if it names none, or has no resource yet. */
function configTypeOf(name: string, args: readonly string[]): ConfigResource['type'] | undefined {
  if (name === 'topic create' || name === 'topic alter') return 'topic'
  if (name === 'group alter') return 'group'
  if (name !== 'config get' && name !== 'config set') return undefined
  const types = ['topic', 'group', 'broker', 'client-metrics'] as const
  const options = args.map((arg) => arg.replace(/=.*/, '').replace('--all-brokers', '--broker'))
  return types.find((type) => options.includes(`--${type}`))
}

async function configCandidates(type: ConfigResource['type'], needsValue: boolean) {
  const { configNames } = await import('./config-names.ts')
  return configNames(type).map((name) => ({ text: needsValue ? `${name}=` : name }))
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
  if (key === 'group' || /^.group/.test(placeholder)) return 'groups'
  if (/^(.queue|QUEUE)/.test(placeholder)) return 'queues'
  if (/^(.subject|SUBJECT)/.test(placeholder)) return 'subjects'
  if (/^.client-id/.test(placeholder)) return 'mqtt-clients'
  if (key === 'topic' || /(?<!mqtt-)topic/.test(placeholder)) return 'topics'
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
    const options = optionsIn(words)
    const context = chosenCluster(options, env)
    const { bootstrapServer, commandConfig } = context
    const cluster = new Cluster({
      bootstrap: parseAddresses(bootstrapServer),
      requestTimeoutMs: clusterTimeoutMs,
      signal: io.signal,
      security: await readClientConfig(commandConfig, { env }),
    })
    try {
      return (await namesOf(kind, { cluster, context, options, io })).map((text) => ({ text }))
    } finally {
      cluster.close()
    }
  } catch {
    return []
  }
}

interface LookUp {
  readonly cluster: Cluster
  readonly context: Context
  readonly options: ReturnType<typeof optionsIn>
  readonly io: Io
}

async function namesOf(kind: CompletionKind, source: LookUp): Promise<readonly string[]> {
  const { cluster, options } = source
  if (kind === 'groups') return await groupNames(cluster).list()
  if (kind === 'queues') return await queueNames(cluster, options.vhost ?? '/').list()
  if (kind === 'mqtt-clients') return await mqttClientNames(cluster, options.typed).list()
  if (kind === 'subjects') {
    const { neededRegistry } = await import('./schema-registry.ts')
    return await subjectNames(await neededRegistry(source)).list()
  }
  const topics = await cluster.refresh(null)
  return topics.filter((one) => !one.isInternal).map(({ name }) => name)
}

function optionsIn(words: readonly string[]) {
  const valueOf = (...names: string[]) => {
    const at = words.findLastIndex((word) => names.includes(word))
    return at < 0 || at >= words.length - 2 ? undefined : words[at + 1]
  }
  return {
    bootstrapServer: valueOf('-b', '--bootstrap-server'),
    commandConfig: valueOf('--command-config'),
    context: valueOf('--context'),
    vhost: valueOf('--vhost'),
    schemaRegistry: valueOf('--schema-registry'),
    typed: words.at(-1),
  }
}
