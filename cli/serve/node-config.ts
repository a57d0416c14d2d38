// Gives the reader of configurations this machine's files and variables, for every command that
// needs a node's configuration.

import { closeSync, existsSync, openSync, readSync, statSync } from 'node:fs'
import { dirname } from 'node:path'
import { brokerDefinition } from '@samsa/broker/config/broker-configs'
import type { Finding } from '@samsa/broker/config/findings'
import { configFileBytesMax } from '@samsa/broker/config/limits'
import {
  type ConfigSource,
  examineBrokerConfig,
  type LoadedConfig,
  loadBrokerConfig,
} from '@samsa/broker/config/server-properties'
import type { Machine } from '@samsa/broker/config/sources/machine'
import { ConfigError } from '@samsa/broker/config/value'
import { fileText, propertiesText } from '@samsa/proto/text'
import type { Io } from '../command/io.ts'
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

export function examineNodeConfig(options: NodeConfigOptions, env: Io['env']): Finding[] {
  return examineBrokerConfig(sourceOf(options, env)).byName()
}

/** Spells Samsa's switches as the variables that set them. */
function withVariables(message: string): string {
  const variableOf = (key: string) => `KAFKA_${key.toUpperCase().replaceAll('.', '_')}`
  return message.replace(/\bsamsa\.[a-z.]+(?==true)/g, variableOf)
}

function sourceOf({ configFile, ...rest }: NodeConfigOptions, env: Io['env']): ConfigSource {
  for (const override of rest.overrides) {
    const [name = ''] = override.split('=', 1)
    if (brokerDefinition(name.trim())?.type !== 'password') continue
    const reason = 'would be seen in the list of processes'
    throw new CommandError(`${name} ${reason}: put it into ${configFile ?? 'a variable'}`, 2)
  }
  try {
    const text = configFile === undefined ? null : propertiesText(readBounded(configFile))
    return { ...rest, text, machine: thisMachine(env) }
  } catch (error) {
    throw new CommandError(`cannot read the configuration: ${(error as Error).message}`, 2)
  }
}

export function thisMachine(env: Io['env'] = {}): Machine {
  return {
    env,
    exists: existsSync,
    isMount: (path) => existsSync(path) && statSync(path).dev !== statSync(dirname(path)).dev,
    read(path, format) {
      try {
        return (format === 'properties' ? propertiesText : fileText)(readBounded(path))
      } catch (error) {
        throw new ConfigError(`cannot read ${path}: ${(error as Error).message}`, { cause: error })
      }
    },
  }
}

/** In chunks, because a pipe has no size to check beforehand. */
function readBounded(path: string): Buffer {
  const descriptor = openSync(path, 'r')
  try {
    const chunk = Buffer.alloc(16 * 1024)
    const chunks: Buffer[] = []
    for (let bytes = 0; bytes <= configFileBytesMax; ) {
      const count = readSync(descriptor, chunk)
      if (count === 0) return Buffer.concat(chunks)
      chunks.push(Buffer.from(chunk.subarray(0, count)))
      bytes += count
    }
    throw new ConfigError(`it has more than ${configFileBytesMax} bytes; is it the right file?`)
  } finally {
    closeSync(descriptor)
  }
}
