// Reads a controller's identity from its node's configuration and files: node id, metadata
// directory id and endpoints.

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { propertiesText } from '@samsa/base/text'
import { loadBrokerConfig } from '@samsa/broker/config/server-properties'
import { ConfigError } from '@samsa/broker/config/value'
import { catalog } from '@samsa/broker/features/table'
import type { Io } from '../command/io.ts'
import { thisMachine } from '../command/this-machine.ts'
import { CommandError } from '../errors.ts'

export interface ControllerIdentity {
  readonly id: number
  readonly directoryId: string
  readonly listeners: readonly {
    readonly name: string
    readonly host: string
    readonly port: number
  }[]
}

export function controllerIdentity(configFile: string, env: Io['env']): ControllerIdentity {
  const config = load(configFile, env)
  if (!config.isController) {
    throw new CommandError(`${configFile}: its process.roles has no controller`, 2)
  }
  const metaFile = join(config.metadataLogDir, 'meta.properties')
  const directoryId = /^directory\.id=(.+)$/m.exec(read(metaFile))?.[1]?.trim()
  if (directoryId === undefined) throw new CommandError(`${metaFile} has no directory.id`)
  const listeners = config.controllerListeners.map(({ listener, host, port }) => ({
    name: listener,
    host,
    port,
  }))
  return { id: config.nodeId, directoryId, listeners }
}

function load(configFile: string, env: Io['env']) {
  try {
    return loadBrokerConfig({ catalog, text: read(configFile), machine: thisMachine(env) }).config
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error
    throw new CommandError(`${configFile}: ${error.message}`, 2, { cause: error })
  }
}

function read(file: string): string {
  try {
    return propertiesText(readFileSync(file))
  } catch (error) {
    throw new CommandError(`cannot read ${file}: ${(error as Error).message}`, 1, { cause: error })
  }
}
