// Option types for commands, and the parser for command lines. An option is data plus a function
// that converts the given texts to a typed value, so that the table determines the types of the
// values.

import { parseArgs } from 'node:util'
import { InputError } from '@samsa/kafka-client/client-error'
import { UsageError } from '../errors.ts'
import { parseDurationMs, parseSizeBytes } from '../units.ts'
import { nearest } from './nearest.ts'

export interface Option<T> {
  /** Shown after the name in the help; undefined for a flag. */
  readonly placeholder?: string
  readonly help: string
  readonly repeats?: boolean
  /** A one-letter name, as in `-n`. */
  readonly short?: string
  readonly read: (texts: readonly string[], name: string) => T
}

/** Options by name, in camelCase; on the command line they are in kebab-case. */
export type OptionTable = { readonly [name: string]: Option<unknown> }

export type Values<O extends OptionTable> = {
  readonly [K in keyof O]: O[K] extends Option<infer T> ? T : never
}

export function flag(help: string): Option<boolean> {
  return { help, read: (texts) => texts.length > 0 }
}

function single<T>(
  placeholder: string,
  help: string,
  convert: (text: string, name: string) => T,
): Option<T | undefined> {
  return {
    placeholder,
    help,
    read(texts, name) {
      if (texts.length > 1) throw new UsageError(`${name} is given ${texts.length} times`)
      return texts[0] === undefined ? undefined : convert(texts[0], name)
    },
  }
}

export function text(placeholder: string, help: string): Option<string | undefined> {
  return single(placeholder, help, filled)
}

export function possiblyEmptyText(placeholder: string, help: string): Option<string | undefined> {
  return single(placeholder, help, (input) => input)
}

/** An empty value is usually an unset shell variable. */
function filled(input: string, name: string): string {
  if (input === '') throw new UsageError(`${name} is empty: give it a value, or leave it out`)
  return input
}

export function integer(
  placeholder: string,
  help: string,
  { min = 0, max = Number.MAX_SAFE_INTEGER }: { min?: number; max?: number } = {},
): Option<number | undefined> {
  return single(placeholder, help, (input, name) => {
    const value = Number(input)
    if (input.trim() !== '' && Number.isSafeInteger(value) && value >= min && value <= max) {
      return value
    }
    const range = max === Number.MAX_SAFE_INTEGER ? `from ${min}` : `from ${min} to ${max}`
    throw new UsageError(`${name} '${input}' is not a whole number ${range}`)
  })
}

export function duration(placeholder: string, help: string): Option<number | undefined> {
  return single(placeholder, help, (input, name) =>
    withErrorPrefix(name, () => parseDurationMs(input)),
  )
}

export function size(placeholder: string, help: string): Option<number | undefined> {
  return single(placeholder, help, (input, name) =>
    withErrorPrefix(name, () => parseSizeBytes(input)),
  )
}

/** Adds the name of an option or file to an error about its value. */
export function withErrorPrefix<T>(name: string, read: () => T): T {
  try {
    return read()
  } catch (error) {
    if (error instanceof UsageError || error instanceof InputError) {
      throw new UsageError(`${name}: ${error.message}`)
    }
    throw error
  }
}

/** Adds a one-letter name to an option, such as `-t`. */
export function withShortName<T>(short: string, option: Option<T>): Option<T> {
  return { ...option, short }
}

export function choice<const C extends readonly string[]>(
  choices: C,
  help: string,
): Option<C[number] | undefined> {
  return single(choices.join('|'), help, (input, name) => {
    const found = choices.find((candidate) => candidate === input)
    if (found !== undefined) return found
    throw new UsageError(`${name} '${input}' is none of ${choices.join(', ')}`)
  })
}

export function repeated(placeholder: string, help: string): Option<readonly string[]> {
  const read = (texts: readonly string[], name: string) => texts.map((one) => filled(one, name))
  return { placeholder, help, repeats: true, read }
}

/** Parses '1,2,5-7' to numbers. */
export function integers(placeholder: string, help: string): Option<readonly number[] | undefined> {
  return single(placeholder, help, (input, name) => input.split(',').flatMap((p) => span(p, name)))
}

const spanMax = 100_000

/** Parses '3' or '5-7' to numbers. */
export function span(part: string, name: string): number[] {
  const match = /^(\d+)(?:-(\d+))?$/.exec(part)
  if (match === null) throw new UsageError(`${name} '${part}' is not a number or a range`)
  const first = Number(match[1])
  const last = Number(match[2] ?? match[1])
  if (last < first || last - first >= spanMax) {
    throw new UsageError(`${name} '${part}' is not a range from low to high`)
  }
  return Array.from({ length: last - first + 1 }, (_, index) => first + index)
}

export function required<T>(option: Option<T | undefined>): Option<T> {
  return {
    ...option,
    help: `${option.help} (required)`,
    read(texts, name) {
      const value = option.read(texts, name)
      if (value === undefined) throw new UsageError(`${name} is required`)
      return value
    },
  }
}

export function withDefault<T extends string | number>(
  option: Option<T | undefined>,
  byDefault: NoInfer<T>,
  shown = String(byDefault),
): Option<T> {
  return {
    ...option,
    help: `${option.help} (default: ${shown})`,
    read: (texts, name) => option.read(texts, name) ?? byDefault,
  }
}

export function optionName(key: string): string {
  return `--${key.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`
}

/** Parses a command line; throws a UsageError for anything that the table does not define. */
export function readOptions<const O extends OptionTable>(
  table: O,
  args: readonly string[],
): { values: Values<O>; positionals: string[] } {
  const config: ParseOptions = {}
  for (const [key, option] of Object.entries(table)) {
    const type = option.placeholder === undefined ? 'boolean' : 'string'
    const { short } = option
    config[optionName(key).slice(2)] = {
      type,
      multiple: true,
      ...(short !== undefined && { short }),
    }
  }
  const parsed = parse(args, config)
  const values: Record<string, unknown> = {}
  for (const [key, option] of Object.entries(table)) {
    const name = optionName(key)
    const input = parsed.values[name.slice(2)] ?? []
    values[key] = option.read(Array.isArray(input) ? input.map(String) : [String(input)], name)
  }
  return { values: values as Values<O>, positionals: parsed.positionals }
}

type ParseOptions = Record<string, { type: 'string' | 'boolean'; multiple: true; short?: string }>

function parse(args: readonly string[], options: ParseOptions) {
  try {
    const joined = withNegatives(args, options)
    return parseArgs({ args: joined, options, allowPositionals: true, strict: true })
  } catch (error) {
    const { code = '', message } = error as NodeJS.ErrnoException
    // Node's message quotes the option as '-t, --topic <value>'.
    const name = /'(?:-\w, )?(--?[^\s'=]+)/.exec(message)?.[1] ?? ''
    if (code === 'ERR_PARSE_ARGS_UNKNOWN_OPTION') throw new UsageError(unknownOption(name, options))
    const isFlag = options[name.slice(2)]?.type === 'boolean'
    const fix = isFlag ? 'takes no value' : `needs a value: ${name}=VALUE`
    throw new UsageError(`${name} ${fix}`)
  }
}

/** Options of rpk, kcat and Kafka's tools, with ours that do their work. */
const foreignOptions = new Map([
  ['--brokers', ['--bootstrap-server']],
  ['--broker-list', ['--bootstrap-server']],
  ['--consumer.config', ['--command-config']],
  ['--producer.config', ['--command-config']],
  ['--delete', ['--delete-config']],
  ['--force', ['--yes']],
  ['--no-confirm', ['--yes']],
  ['--num', ['--max-messages', '--partitions']],
  ['--offset', ['--from', '--before']],
  ['--profile', ['--context']],
  ['--replicas', ['--replication-factor']],
  ['--set', ['--config']],
  ['--topic-config', ['--config']],
  ['-c', ['--max-messages']],
  ['-F', ['--command-config']],
  ['-G', ['--group']],
  ['-X', ['--command-config']],
  ['-Z', ['--null']],
])

function unknownOption(name: string, options: ParseOptions): string {
  const names = Object.keys(options).map((key) => `--${key}`)
  const near = foreignOptions.get(name)?.find((one) => names.includes(one)) ?? nearest(name, names)
  return `unknown option ${name}; ${near === undefined ? '--help lists all' : `did you mean ${near}?`}`
}

/** Accepts negative numbers as values of options, as in `--from -10` and `-o -1h`. */
function withNegatives(args: readonly string[], options: ParseOptions): string[] {
  const shorts = new Map(Object.entries(options).map(([name, { short }]) => [`-${short}`, name]))
  const joined: string[] = []
  for (const arg of args) {
    const last = joined.at(-1) ?? ''
    const before = shorts.get(last) ?? /^--(.+)/.exec(last)?.[1] ?? ''
    const isValue = /^-\d/.test(arg) && options[before]?.type === 'string'
    if (isValue) joined[joined.length - 1] = `--${before}=${arg}`
    else joined.push(arg)
  }
  return joined
}
