// Fills in `${provider:path:key}` as Kafka's providers for files, directories and the environment
// do (KIP-297, KIP-421, KIP-993). Unlike in Kafka a placeholder without a value is refused: it
// would become a password that everyone who has seen the file knows.

import { join, resolve, sep } from 'node:path'
import { shownName } from '../findings.ts'
import { fromJava } from '../java-pattern.ts'
import { placeholdersMax, providedCharsMax } from '../limits.ts'
import { parseProperties } from '../properties.ts'
import { ConfigError } from '../value.ts'
import type { Machine } from './machine.ts'
import type { Settings } from './settings.ts'

export const providersKey = 'config.providers'
const kafkaPackage = 'org.apache.kafka.common.config.provider'
const placeholder = /\$\{([^{}:]*):(?:([^{}:]*):)?([^{}]*)\}/g

interface Lookup {
  readonly machine: Machine
  readonly path: string
  readonly key: string
  /** The value of the provider's parameter. */
  readonly allowed: string | undefined
}

interface Provider {
  /** The parameter that restricts what it may read. */
  readonly parameter: string
  readonly find: (lookup: Lookup) => string | undefined
}

const providers: ReadonlyMap<string, Provider> = new Map([
  [`${kafkaPackage}.FileConfigProvider`, { parameter: 'allowed.paths', find: inFile }],
  [`${kafkaPackage}.DirectoryConfigProvider`, { parameter: 'allowed.paths', find: inDirectory }],
  [`${kafkaPackage}.EnvVarConfigProvider`, { parameter: 'allowlist.pattern', find: inEnvironment }],
])

/** Also takes the providers' own keys out of the settings. */
export function fillPlaceholders(settings: Settings, machine: Machine | undefined): void {
  const { findings } = settings
  const names = new Set(settings.list(providersKey))
  const own = takeOwnKeys(settings, names)
  if (machine === undefined) {
    const message = `${providersKey} is only read from a node's own file: write the values instead`
    if (names.size > 0) findings.add(providersKey, 'refused', message)
    return
  }
  let count = 0
  let chars = 0
  const fill = (setting: string, text: string) =>
    text.replace(placeholder, (whole, name: string, path: string | undefined, key: string) => {
      if (!names.has(name)) return whole
      try {
        if (++count > placeholdersMax || chars > providedCharsMax) {
          throw new ConfigError('there are too many placeholders, or their values are too long')
        }
        const value = find(own, name, { machine, path: path ?? '', key })
        chars += value.length
        return value
      } catch (error) {
        if (!(error instanceof ConfigError)) throw error
        const message = `${shownName(setting)} has ${shownName(whole)}: ${error.message}`
        throw new ConfigError(message, { cause: error })
      }
    })
  for (const [key, setting] of settings.entries()) {
    if (!settings.isKnown(key)) continue
    const name = setting.variable ?? key
    if (providersIn(setting.text).some((one) => !names.has(one))) {
      const message = `${shownName(key)} is taken literally: ${providersKey} lacks its provider`
      findings.add(name, 'warning', message)
    }
    const text = findings.attempt(name, () => fill(key, setting.text))
    if (text === undefined) settings.refuse(key)
    else if (text !== setting.text) settings.set(key, { ...setting, text, isProvided: true })
  }
}

/** The names of the providers that a value refers to. */
export function providersIn(text: string): string[] {
  return [...text.matchAll(placeholder)].map(([, name = '']) => name)
}

/** By their names after `config.providers.`. */
function takeOwnKeys(settings: Settings, names: ReadonlySet<string>): Map<string, string> {
  const prefix = `${providersKey}.`
  const entries = settings.entries().filter(([key]) => key.startsWith(prefix))
  const own = new Map(entries.map(([key, { text }]) => [key.slice(prefix.length), text.trim()]))
  for (const [key, { variable = key }] of entries) {
    settings.delete(key)
    const name = key.slice(prefix.length).replace(/\.(class|param\..*)$/s, '')
    const provider = names.has(name) ? providers.get(own.get(`${name}.class`) ?? '') : undefined
    const parameter = `${prefix}${name}.param.${provider?.parameter}`
    if (provider === undefined) {
      const reason = `it belongs to no built-in provider that ${providersKey} names`
      settings.findings.add(variable, 'no effect', `${key} has no effect here: ${reason}`)
    } else if (key === `${prefix}${name}.class` || key === parameter) {
      settings.findings.add(variable, 'works')
    } else {
      settings.findings.add(variable, 'refused', `${key} is unknown: write ${parameter}`)
    }
  }
  return own
}

function find(own: Map<string, string>, name: string, lookup: Omit<Lookup, 'allowed'>): string {
  const provider = providers.get(own.get(`${name}.class`) ?? '')
  if (provider === undefined) {
    throw new ConfigError(
      'no Java class is loaded. Put the value into a file or a variable, and use the class ' +
        `FileConfigProvider, DirectoryConfigProvider or EnvVarConfigProvider of ${kafkaPackage}`,
    )
  }
  const allowed = own.get(`${name}.param.${provider.parameter}`)
  const value = provider.find({ ...lookup, allowed })
  if (value === undefined) throw new ConfigError(`set ${shownName(lookup.key)} there`)
  return value
}

function inFile(lookup: Lookup): string | undefined {
  const properties = parseProperties(lookup.machine.read(allowedPath(lookup), 'properties'))
  return properties.findLast(({ key }) => key === lookup.key)?.value
}

function inDirectory(lookup: Lookup): string {
  if (/[/\\]/.test(lookup.key)) throw new ConfigError('name a file of that directory itself')
  return lookup.machine.read(join(allowedPath(lookup), lookup.key))
}

function allowedPath({ path, allowed = '' }: Lookup): string {
  if (path === '') throw new ConfigError('write a path between the provider and the key')
  const full = resolve(path)
  const isBelow = (root: string) => root !== '' && join(full, sep).startsWith(join(root, sep))
  if (allowed === '' || allowed.split(',').some((root) => isBelow(root.trim()))) return full
  throw new ConfigError("add the path to the provider's allowed.paths")
}

function inEnvironment({ machine, path, key, allowed = '.*' }: Lookup): string | undefined {
  if (path !== '') throw new ConfigError('leave out the path: variables have none')
  if (!wholeMatch(allowed).test(key)) {
    throw new ConfigError("add the variable to the provider's allowlist.pattern")
  }
  return Object.hasOwn(machine.env, key) ? machine.env[key] : undefined
}

function wholeMatch(pattern: string): RegExp {
  try {
    return new RegExp(`^(?:${fromJava(pattern)})$`, 'u')
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error
    throw new ConfigError(`correct allowlist.pattern: ${error.message}`, { cause: error })
  }
}
