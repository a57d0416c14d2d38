// What the commands that work on a stopped node's disks share: its configuration, and its warnings
// and errors as plain lines.

import type { Logger } from '@samsa/base/logger'
import type { BrokerConfig } from '@samsa/broker/config/broker-config'
import { ClientError } from '@samsa/kafka-client/client-error'
import type { Io } from '../command/io.ts'
import { CommandError } from '../errors.ts'
import { loadNodeConfig } from '../serve/node-config.ts'

export interface NodeArguments {
  readonly config: string | undefined
  readonly override: readonly string[]
  readonly initialControllers: string | undefined
}

export async function onStoppedNode(
  { config: configFile, override: overrides, initialControllers }: NodeArguments,
  io: Io,
  work: (config: BrokerConfig, logger: Logger) => Promise<void>,
): Promise<void> {
  const { config } = loadNodeConfig({ configFile, overrides, initialControllers }, io.env)
  const warn = (fields: object, message: string) => {
    const details = Object.entries(fields).map(([name, value]) => `${name} ${String(value)}`)
    io.stderr.write(`${[message, ...details].join('; ')}\n`)
  }
  try {
    await work(config, { debug() {}, info() {}, warn, error: warn })
  } catch (error) {
    const isBug = error instanceof TypeError || error instanceof RangeError
    if (isBug || error instanceof ClientError || !(error instanceof Error)) throw error
    throw new CommandError(error.message, 1, { cause: error })
  }
}

const namesMax = 10

export function someOf(names: readonly string[]): string {
  const more = names.length > namesMax ? ` and ${names.length - namesMax} more` : ''
  return names.slice(0, namesMax).join(', ') + more
}
