// Reads a node's configuration: Kafka's server.properties or the variables of its images, then
// `key=value` overrides from the command line. Checks it, and finds all problems in one pass.

import { type BrokerConfig, resolveBrokerConfig } from './broker-config.ts'
import type { ConfigCatalog } from './catalog.ts'
import { brokerConfigProblems } from './cross-checks.ts'
import { Findings } from './findings.ts'
import { checkKeys } from './key-checks.ts'
import { BrokerValues, fileLayer } from './layers.ts'
import { readListenerSecurity } from './listener-security.ts'
import { readListeners } from './listeners.ts'
import { checkNodeBrokers } from './node-brokers.ts'
import { PrincipalRules } from './principal-rules.ts'
import { addRemarks, listenersWithoutPlainUsers } from './remarks.ts'
import { addDefaults } from './sources/defaults.ts'
import { readEnvironment } from './sources/environment.ts'
import { addInitialControllers } from './sources/initial-controllers.ts'
import { addPlainUsers } from './sources/jaas-file.ts'
import type { Machine } from './sources/machine.ts'
import { fillPlaceholders } from './sources/providers.ts'
import { Settings } from './sources/settings.ts'
import { ConfigError } from './value.ts'

export interface ConfigSource {
  readonly catalog: ConfigCatalog
  /** The text of a server.properties; null to read the machine's environment instead. */
  readonly text: string | null
  /** `key=value`, in order; they take precedence over the text. */
  readonly overrides?: readonly string[]
  /** As for kafka-storage.sh. */
  readonly initialControllers?: string | undefined
  /** Default: no limit. */
  readonly memoryLimitBytes?: number | null
  /** Without it no file or variable is read, and config.providers is refused. */
  readonly machine?: Machine
}

export interface LoadedConfig {
  readonly config: BrokerConfig
  /** The cluster that the environment asks for, if any. */
  readonly clusterId: string | undefined
  readonly warnings: string[]
}

/** Throws a ConfigError whose message tells the operator all that must change. */
export function loadBrokerConfig(source: ConfigSource): LoadedConfig {
  const findings = new Findings()
  const loaded = examineBrokerConfig(source, findings)
  if (loaded !== undefined) return loaded
  const { problems } = findings
  if (problems.length === 1) throw new ConfigError(problems.join(''))
  const numbered = problems.map((problem, index) => `(${index + 1}) ${problem}`)
  throw new ConfigError(`${problems.length} problems: ${numbered.join(' ')}`)
}

/** Undefined if the configuration is refused; `findings` then has the reasons. */
export function examineBrokerConfig(
  source: ConfigSource,
  findings: Findings,
): LoadedConfig | undefined {
  const knownCount = findings.problems.length
  const loaded = findings.attempt(null, () => read(source, findings))
  if (loaded === undefined || findings.problems.length > knownCount) return undefined
  return { ...loaded, warnings: findings.warnings }
}

function read(source: ConfigSource, findings: Findings) {
  const { catalog, text, machine, memoryLimitBytes = null } = source
  const settings = new Settings(findings, (key) => catalog.definitionOf(key) !== undefined)
  const isOfEnvironment = text === null && machine !== undefined
  const image = isOfEnvironment ? readEnvironment(settings, machine) : undefined
  settings.addProperties(text ?? '')
  settings.addOverrides(source.overrides ?? [])
  fillPlaceholders(settings, machine)
  checkKeys(settings, catalog)
  const initial = source.initialControllers ?? image?.initialControllers
  if (isOfEnvironment) addDefaults(settings, machine, { namesControllers: initial !== undefined })
  completeIdentity(settings)
  if (initial !== undefined) findings.attempt(null, () => addInitialControllers(settings, initial))

  const layers = () => ({ ...fileLayer(catalog, settings.texts()), memoryLimitBytes })
  checkEachListener(new BrokerValues(layers()), findings)
  let config = resolveBrokerConfig(layers())
  const listeners = listenersWithoutPlainUsers(config)
  if (machine !== undefined && listeners.length > 0) {
    addPlainUsers(settings, machine, { listeners, defaultFile: image?.jaasFile })
    config = resolveBrokerConfig(layers())
  }
  for (const problem of brokerConfigProblems(config)) findings.add(null, 'refused', problem)
  if (findings.problems.length === 0) findings.attempt(null, () => checkNodeBrokers(config))
  checkPrincipalRules(config, findings)
  addRemarks(config, findings)
  return { config, clusterId: image?.clusterId }
}

/** A missing key is refused, and gets a value so that the other checks can run. */
function completeIdentity(settings: Settings): void {
  const demand = (name: string, example: string, fix: string) => {
    if (settings.get(name) === undefined && !settings.isRefused(name)) {
      const missing = `Missing required configuration "${name}" which has no default value.`
      settings.findings.add(name, 'refused', `${missing} ${fix}`)
    }
    settings.setDefault(name, example)
  }
  // broker.id is the older name of node.id.
  settings.setDefault('node.id', settings.get('broker.id'))
  demand('node.id', '1', 'Give each node its own number')
  settings.setDefault('broker.id', settings.get('node.id'))
  demand(
    'process.roles',
    'broker,controller',
    'There is no ZooKeeper: write broker,controller, and for several nodes also set ' +
      'controller.quorum.voters',
  )
}

/** Resolving the configuration would stop at the first listener that has a problem. */
function checkEachListener(values: BrokerValues, findings: Findings): void {
  for (const endpoint of readListeners(values).broker) {
    findings.attempt(null, () => readListenerSecurity(values, endpoint))
  }
}

/** Only for the file: a stored dynamic rule must not prevent the start. */
function checkPrincipalRules(config: BrokerConfig, findings: Findings): void {
  const ofListeners = config.listeners.map(({ listener }) => config.listenerSecurity(listener).tls)
  for (const tls of [...ofListeners, config.http?.tls]) {
    if (tls) findings.attempt(null, () => new PrincipalRules(tls.principalMappingRules))
  }
}
