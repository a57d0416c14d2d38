// Judges each key of a configuration by itself. An unknown key is refused. A key without effect
// here gets a warning, or is refused if ignoring its value would be unsafe.

import { editDistance } from '@samsa/base/edit-distance'
import { grpcListenerName } from '@samsa/controller/image'
import { dynamicOnlyConfigs, listenerBaseName } from './broker-configs.ts'
import type { ConfigCatalog } from './catalog.ts'
import {
  type ConfigDefinition,
  type ConfigTable,
  defaultText,
  formatConfig,
  parseConfig,
} from './definition.ts'
import { type Finding, shownName } from './findings.ts'
import { foreignReason } from './foreign-keys.ts'
import { nameCharsMax, problemsMax } from './limits.ts'
import { httpName } from './listeners.ts'
import { proxyAddressesKey } from './proxy-protocol.ts'
import type { Setting, Settings } from './sources/settings.ts'
import { topicConfigs } from './tables/per-topic-configs.ts'
import { oldVersionsWarning } from './tls-offer.ts'
import { ConfigError, type ConfigValue } from './value.ts'

type KeyVerdict = readonly [verdict: Finding['verdict'], message?: string]

/** Anything else may be a line of a secret, such as a private key in PEM, and must not be shown. */
const keyForm = /\.|^[a-z-]+$/

/** Removes the refused keys, so that the rules between the others can still be checked. */
export function checkKeys(settings: Settings, catalog: ConfigCatalog): void {
  const { findings } = settings
  const listeners = listenerNames(settings)
  let refusedCount = 0
  for (const [key, setting] of settings.entries()) {
    const name = setting.variable ?? (keyForm.test(key) ? key : `line ${setting.line ?? '?'}`)
    const judgment = findings.attempt(name, () => judge(catalog, key, setting, listeners))
    if (judgment !== undefined) {
      findings.add(name, ...judgment)
      continue
    }
    settings.refuse(key)
    if (++refusedCount === problemsMax) {
      throw new ConfigError(`The rest is not checked after ${problemsMax} refused keys`)
    }
  }
}

/** In lower case, as in keys. */
function listenerNames(settings: Settings): ReadonlySet<string> {
  const keys = ['listeners', 'advertised.listeners', 'listener.security.protocol.map']
  const named = [...keys, 'controller.listener.names'].flatMap((key) => settings.list(key))
  const all = [...named, 'PLAINTEXT', grpcListenerName, httpName]
  return new Set(all.map((entry) => entry.replace(/:.*/s, '').trim().toLowerCase()))
}

function judge(
  catalog: ConfigCatalog,
  name: string,
  setting: Setting,
  listeners: ReadonlySet<string>,
): KeyVerdict {
  const definition = catalog.definitionOf(name)
  if (definition === undefined) return judgeUnknown(catalog, name, setting)
  const value = parse(definition, setting)
  if (dynamicOnlyConfigs.includes(name)) {
    return ['no effect', `${name} has no effect in a file: it is set on a running broker`]
  }
  if (definition.effect === 'accepted') {
    return ['no effect', `${name} has no effect here (${definition.doc})`]
  }
  if (listenerBaseName(name) !== undefined && !isOfListener(definition)) {
    return ['no effect', `${name} has no effect here: it counts for all listeners or none`]
  }
  const [, listener] = /^listener\.name\.([^.]*)\./.exec(name) ?? []
  if (listener !== undefined && !listeners.has(listener)) {
    const fix = "write a listener's name in lower case; in a variable, __ for each _ of it"
    return ['no effect', `${name} has no effect here: there is no listener ${listener}; ${fix}`]
  }
  if (definition.effect === 'refused') assertDefault(definition, formatConfig(definition, value))
  const oldVersions = oldVersionsWarning(name, setting.text)
  return oldVersions === null ? ['works'] : ['warning', oldVersions]
}

function parse(definition: ConfigDefinition, { text, isProvided }: Setting): ConfigValue {
  try {
    return parseConfig(definition, text)
  } catch (error) {
    if (!(error instanceof ConfigError) || isProvided !== true) throw error
    // Without the cause, which quotes the value: a wrong placeholder may have fetched a secret.
    const { name, type } = definition
    throw new ConfigError(`${name} gets no valid ${type} from its provider: check the placeholder`)
  }
}

/** Whether a listener may override the config: those of TLS and SASL, and of who may connect. */
function isOfListener({ name, effect }: ConfigDefinition): boolean {
  const isSecurity = /^(ssl|sasl)\./.test(name) || name === 'connections.max.reauth.ms'
  const isLimit = name === 'max.connections' || name === 'max.connection.creation.rate'
  return effect === 'effective' && (isSecurity || isLimit || name === proxyAddressesKey)
}

function assertDefault(definition: ConfigDefinition, text: string | null): void {
  if (text !== defaultText(definition) && text !== '') {
    throw new ConfigError(
      `${definition.name}=${text} cannot be followed here, and to run without it is not safe: ` +
        `${definition.doc} Remove the key if you can do without it`,
    )
  }
}

function judgeUnknown(
  { brokerConfigs }: ConfigCatalog,
  name: string,
  { text, variable }: Setting,
): KeyVerdict {
  const reason = foreignReason(name, text)
  if (reason !== undefined) return ['passed over', reason]
  // Containers have many variables for other programs, and Kafka's images ignore them.
  if (
    variable !== undefined &&
    !/^(samsa|listener\.name)\./.test(name) &&
    !isMistyped(brokerConfigs, name)
  ) {
    return ['passed over', 'no such config']
  }
  if (variable === undefined && !keyForm.test(name)) {
    throw new ConfigError(
      'A line does not start with a configuration name. To continue a value on the next line, ' +
        'end the line with a backslash; for a line break within the value, write \\n',
    )
  }
  const nearest = nearestName(brokerConfigs, listenerBaseName(name) ?? name)
  const from = variable === undefined ? '' : ` (${shownName(variable)}; _ is a dot, __ is _)`
  const ofTopics = topicConfigs.some((one) => one.name === name)
    ? `. For a topic, run: samsa topic alter TOPIC --config ${name}=VALUE`
    : ''
  throw new ConfigError(
    `Unknown configuration ${shownName(name)}${from}: no such config; ` +
      `the nearest one is ${nearest}${ofTopics}`,
  )
}

/** Whether at most two letters are wrong. */
function isMistyped(brokerConfigs: ConfigTable, name: string): boolean {
  const isNear = (known: string) =>
    Math.abs(known.length - name.length) <= 2 && editDistance(name, known) <= 2
  return brokerConfigs.definitions.some((definition) => isNear(definition.name))
}

/** The known key with the smallest edit distance. */
export function nearestName(brokerConfigs: ConfigTable, text: string): string {
  const name = text.slice(0, nameCharsMax)
  let nearest = ''
  let fewest = Number.POSITIVE_INFINITY
  for (const definition of brokerConfigs.definitions) {
    if (definition.internal) continue
    const distance = editDistance(name, definition.name)
    if (distance < fewest) {
      fewest = distance
      nearest = definition.name
    }
  }
  return nearest
}
