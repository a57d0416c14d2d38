// Reads a node's configuration from its file or the environment, for every command that needs it.

import { propertiesText } from '@samsa/base/text'
import type { Findings } from '@samsa/broker/config/findings'
import {
  type ConfigSource,
  examineBrokerConfig,
  type LoadedConfig,
  loadBrokerConfig,
} from '@samsa/broker/config/server-properties'
import { ConfigError } from '@samsa/broker/config/value'
import { catalog } from '@samsa/broker/features/table'
import { openKeys, plainKeys } from '@samsa/broker/node/node-keys'
import type { Io } from '../command/io.ts'
import { readBounded, thisMachine } from '../command/this-machine.ts'
import { CommandError } from '../errors.ts'

export interface NodeConfigOptions {
  /** Undefined: the environment has the configuration. */
  readonly configFile: string | undefined
  /** Settings as key=value; they override the file. */
  readonly overrides: readonly string[]
  readonly initialControllers?: string | undefined
  readonly memoryLimitBytes?: number | null
}

export function loadNodeConfig(
  options: NodeConfigOptions,
  env: Io['env'],
): LoadedConfig & { readonly text: string | null } {
  const source = sourceOf(options, env)
  try {
    return { ...loadBrokerConfig(source), text: source.text }
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error
    const message =
      options.configFile === undefined
        ? `the environment: ${withVariables(error.message)}`
        : `${options.configFile}: ${error.message}`
    throw new CommandError(message, 2, { cause: error })
  }
}

export function examineNodeConfig(
  options: NodeConfigOptions,
  env: Io['env'],
  findings: Findings,
): LoadedConfig | undefined {
  return examineBrokerConfig(sourceOf(options, env), findings)
}

/** For calls to controllers as the node with that file; without a file, they show nothing. */
export async function nodeCredentials(configFile: string | undefined, env: Io['env']) {
  if (configFile === undefined) return plainKeys.toControllers
  const { config } = loadNodeConfig({ configFile, overrides: [] }, env)
  // The call itself reports a failed handshake.
  const keys = await openKeys(config, { debug() {}, info() {}, warn() {}, error() {} })
  // This only stops watching the files.
  keys.close()
  return keys.toControllers
}

/** Spells Samsa's switches as the variables that set them. */
function withVariables(message: string): string {
  const variableOf = (key: string) => `KAFKA_${key.toUpperCase().replaceAll('.', '_')}`
  return message.replace(/\bsamsa\.[a-z.]+(?==true)/g, variableOf)
}

function sourceOf({ configFile, ...rest }: NodeConfigOptions, env: Io['env']): ConfigSource {
  for (const override of rest.overrides) {
    const [name = ''] = override.split('=', 1)
    if (catalog.definitionOf(name.trim())?.type !== 'password') continue
    const reason = 'would be seen in the list of processes'
    throw new CommandError(`${name} ${reason}: put it into ${configFile ?? 'a variable'}`, 2)
  }
  try {
    const text = configFile === undefined ? null : propertiesText(readBounded(configFile))
    return { ...rest, catalog, text, machine: thisMachine(env) }
  } catch (error) {
    throw new CommandError(`cannot read the configuration: ${(error as Error).message}`, 2)
  }
}
