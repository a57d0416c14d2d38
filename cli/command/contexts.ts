// Selects the cluster that a command talks to: by options, environment variables, or a context (an
// address and connection settings, saved under a name in the user's configuration).

import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileText, visible } from '@samsa/base/text'
import { UsageError } from '../errors.ts'
import { readBootstrapServers } from './client-config.ts'
import { nearest } from './nearest.ts'

export type Environment = Readonly<Record<string, string | undefined>>

export interface Context {
  readonly bootstrapServer: string
  /** Path of a file for --command-config; absolute in a saved context. */
  readonly commandConfig?: string | undefined
  readonly schemaRegistry?: string | undefined
}

export interface Contexts {
  readonly current: string | null
  readonly contexts: ReadonlyMap<string, Context>
}

export interface ClusterOptions {
  readonly bootstrapServer: string | undefined
  readonly commandConfig: string | undefined
  readonly context: string | undefined
}

export const defaultServer = '127.0.0.1:9092'

/**
 * Settings from a context or the environment are never combined with an address from elsewhere: a
 * password must only reach the server that it was meant for.
 */
export function chosenCluster(options: ClusterOptions, env: Environment): Context {
  const { bootstrapServer, commandConfig, context } = options
  if (bootstrapServer !== undefined) {
    if (context !== undefined) throw new UsageError('give one of --bootstrap-server and --context')
    return { bootstrapServer, commandConfig }
  }
  const found = context === undefined ? byDefault(env) : contextOf(env, context, '--context')
  if (commandConfig === undefined) return found ?? { bootstrapServer: defaultServer }
  // The file's address comes last: scripts combine a context or the variable with such a file.
  const address = found ?? { bootstrapServer: readBootstrapServers(commandConfig) ?? defaultServer }
  return { ...address, commandConfig }
}

function byDefault(env: Environment): Context | undefined {
  const server = env['SAMSA_BOOTSTRAP_SERVER'] ?? ''
  if (server !== '') {
    return { bootstrapServer: server, commandConfig: env['SAMSA_COMMAND_CONFIG'] || undefined }
  }
  const named = env['SAMSA_CONTEXT'] ?? ''
  if (named !== '') return contextOf(env, named, 'SAMSA_CONTEXT')
  const { current } = readContexts(env)
  return current === null ? undefined : contextOf(env, current, 'the current context')
}

function contextOf(env: Environment, name: string, from: string): Context {
  const { contexts } = readContexts(env)
  const found = contexts.get(name)
  if (found !== undefined) return found
  const near = nearest(name, [...contexts.keys()])
  const hint = near === undefined ? "'samsa context list' shows them" : `did you mean '${near}'?`
  throw new UsageError(`${from}: there is no context '${name}'; ${hint}`)
}

/** Undefined if the environment has neither XDG_CONFIG_HOME nor a home directory. */
function contextsPath(env: Environment): string | undefined {
  const home = env['HOME'] ?? env['USERPROFILE'] ?? ''
  const folder = env['XDG_CONFIG_HOME'] || (home === '' ? '' : join(home, '.config'))
  return folder === '' ? undefined : join(folder, 'samsa', 'contexts.json')
}

export function readContexts(env: Environment): Contexts {
  const path = contextsPath(env)
  const text = path === undefined ? undefined : textOf(path)
  if (path === undefined || text === undefined) return { current: null, contexts: new Map() }
  try {
    return parseContexts(text)
  } catch (error) {
    throw new UsageError(`${path} is damaged: ${(error as Error).message}; correct or delete it`)
  }
}

function textOf(path: string): string | undefined {
  try {
    return fileText(readFileSync(path))
  } catch (error) {
    // Also covers a service without a home (HOME=/dev/null), or with another user's home.
    if (!existsSync(path)) return undefined
    throw new UsageError(`the contexts cannot be read: ${(error as Error).message}`)
  }
}

function parseContexts(text: string): Contexts {
  const { current = null, contexts = {}, ...rest } = JSON.parse(text) as Record<string, unknown>
  refuseOthers(rest)
  if (current !== null && typeof current !== 'string') throw new Error("'current' is not a name")
  const found = Object.entries(contexts as object).map(([name, value]): [string, Context] => {
    const { bootstrapServer, commandConfig, schemaRegistry, ...others } = value as Record<
      string,
      unknown
    >
    refuseOthers(others)
    const isValid =
      typeof bootstrapServer === 'string' &&
      (commandConfig === undefined || typeof commandConfig === 'string') &&
      (schemaRegistry === undefined || typeof schemaRegistry === 'string')
    if (!isValid) throw new Error(`context '${name}' has no address`)
    return [name, { bootstrapServer, commandConfig, schemaRegistry }]
  })
  return { current, contexts: new Map(found) }
}

/** A mistyped `commandConfig` would connect in plain text. */
function refuseOthers(fields: object): void {
  const [name] = Object.keys(fields)
  if (name !== undefined) throw new Error(`unknown field '${visible(name)}'`)
}

/** Replaces the file atomically, so that another command never reads a partial file. */
export function writeContexts(env: Environment, { current, contexts }: Contexts): void {
  const path = contextsPath(env)
  if (path === undefined) {
    throw new UsageError('contexts need a home directory: set HOME or XDG_CONFIG_HOME')
  }
  mkdirSync(dirname(path), { recursive: true })
  const text = JSON.stringify({ current, contexts: Object.fromEntries(contexts) }, undefined, 2)
  writeFileSync(`${path}.new`, `${text}\n`, { mode: 0o600 })
  renameSync(`${path}.new`, path)
}
