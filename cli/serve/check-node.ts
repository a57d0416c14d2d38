// Finds out what `samsa node` would refuse, by the steps of its start that change nothing.

import { accessSync, constants, existsSync, statSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import type { BrokerConfig } from '@samsa/broker/config/broker-config'
import { type Finding, Findings } from '@samsa/broker/config/findings'
import type { Io } from '../command/io.ts'
import { CommandError } from '../errors.ts'
import { brokersOf, thisHost } from './brokers/division.ts'
import { memoryLimitBytes } from './memory-limit.ts'
import { examineNodeConfig, type NodeConfigOptions } from './node-config.ts'
import { portProblems, portsOfBrokers, sharedPort } from './node-ports.ts'

export interface CheckOptions extends NodeConfigOptions {
  /** The configuration is for another machine, so this one's files, ports and memory are not. */
  readonly isSyntaxOnly: boolean
}

export async function checkNode(options: CheckOptions, env: Io['env']): Promise<Finding[]> {
  const findings = new Findings()
  const limitBytes = options.isSyntaxOnly ? null : refusing(findings, () => memoryLimitBytes(env))
  const loaded = examineNodeConfig({ ...options, memoryLimitBytes: limitBytes }, env, findings)
  if (loaded === undefined) return findings.byName()
  const { config } = loaded
  // Another machine's cores are not known.
  const host = { ...thisHost(), ...(options.isSyntaxOnly && { cores: 1 }) }
  const brokers = refusing(findings, () => brokersOf(config, host)) ?? [config]
  const ports = portsOfBrokers(brokers)
  if (options.isSyntaxOnly) {
    const shared = sharedPort(ports)
    if (shared !== null) findings.add(null, 'refused', shared.message)
    return findings.byName()
  }
  for (const { message, cause } of await portProblems(ports, 'choose another port')) {
    // Most often by the node that is to be restarted with this configuration.
    const isInUse = (cause as NodeJS.ErrnoException | undefined)?.code === 'EADDRINUSE'
    findings.add(null, isInUse ? 'warning' : 'refused', message)
  }
  checkWritable(loaded.config, findings)
  const { checkStart } = await import('@samsa/broker/wiring/start-checks')
  await checkStart(loaded, brokers.slice(1), env, findings)
  return findings.byName()
}

function refusing<T>(findings: Findings, step: () => T): T | null {
  try {
    return step()
  } catch (error) {
    if (!(error instanceof CommandError)) throw error
    findings.add(null, 'refused', error.message)
    return null
  }
}

/** The start finds this out by writing. A broker goes on as long as one log directory works. */
function checkWritable(config: BrokerConfig, findings: Findings): void {
  const { metadataLogDir } = config
  const logDirs = config.isBroker ? config.logDirs : []
  const hasOne = logDirs.some((path) => whyUnwritable(path) === null)
  for (const path of new Set([metadataLogDir, ...logDirs])) {
    const reason = whyUnwritable(path)
    if (reason === null) continue
    const verdict = hasOne && path !== metadataLogDir ? 'warning' : 'refused'
    findings.add(null, verdict, `The data directory ${path} cannot be written: ${reason}`)
  }
}

function whyUnwritable(path: string): string | null {
  let existing = resolve(path)
  while (!existsSync(existing) && existing !== dirname(existing)) existing = dirname(existing)
  try {
    if (!statSync(existing).isDirectory()) return `${existing} is not a directory`
    accessSync(existing, constants.W_OK | constants.X_OK)
    return null
  } catch (error) {
    return (error as Error).message
  }
}
