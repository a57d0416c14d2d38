// The variables and mounted files by which Bitnami's image sets up TLS and log-ins. They are
// defaults: KAFKA_CFG_* wins. No user exists unless a variable names it.

import { plainJaas } from './jaas-file.ts'
import type { Machine } from './machine.ts'
import type { Settings } from './settings.ts'
import type { Variables } from './variables.ts'

export interface BitnamiSetup {
  readonly settings: Settings
  readonly variables: Variables
  readonly machine: Machine
  /** The path of a file in one of the image's folders, if it is there. */
  readonly mounted: (name: string) => string | undefined
}

/** Where people mount files of the configuration. */
export function bitnamiFolders(variables: Variables): string[] {
  const mounted = variables.use('KAFKA_MOUNTED_CONF_DIR') ?? '/bitnami/kafka/config'
  return [mounted, '/opt/bitnami/kafka/config']
}

export function addBitnamiSecurity(setup: BitnamiSetup): void {
  const withTls = listenersWith(setup.settings, 'SSL')
  const withLogIn = listenersWith(setup.settings, 'SASL')
  if (withTls.length > 0) setup.settings.findings.attempt(null, () => addTls(setup, withTls))
  if (withLogIn.length > 0) addUsers(setup, withLogIn)
}

/** The listeners in use whose protocol has that word. */
function listenersWith(settings: Settings, word: string): string[] {
  const pairsOf = (key: string) =>
    settings.list(key).map((entry): [string, string] => {
      const [name = '', rest = ''] = entry.toUpperCase().split(':')
      return [name.trim(), rest]
    })
  const protocols = new Map(pairsOf('listener.security.protocol.map'))
  const used = ['listeners', 'advertised.listeners', 'controller.listener.names'].flatMap(pairsOf)
  return [...new Map(used).keys()].filter((name) => (protocols.get(name) ?? name).includes(word))
}

function addTls({ settings, variables, machine, mounted }: BitnamiSetup, names: string[]): void {
  // Unlike Kafka, the image asks clients for certificates unless it is told otherwise.
  settings.setDefault('ssl.client.auth', variables.use('KAFKA_TLS_CLIENT_AUTH') ?? 'required')
  for (const name of names) {
    const clientAuth = variables.use(`KAFKA_TLS_${name}_CLIENT_AUTH`)
    settings.setDefault(`listener.name.${name.toLowerCase()}.ssl.client.auth`, clientAuth)
  }
  const type = (variables.use('KAFKA_TLS_TYPE') ?? 'JKS').toUpperCase()
  const password = variables.use('KAFKA_CERTIFICATE_PASSWORD')
  const store = (kind: string) => mounted(`certs/kafka.${kind}.${type.toLowerCase()}`)
  const trusted = variables.use('KAFKA_TLS_TRUSTSTORE_FILE') ?? store('truststore')
  settings.setDefault('ssl.keystore.type', type)
  settings.setDefault('ssl.truststore.type', type)
  settings.setDefault('ssl.truststore.location', trusted)
  settings.setDefault('ssl.key.password', password)
  if (type === 'PEM') {
    const read = (path: string | undefined) => (path === undefined ? path : machine.read(path))
    settings.setDefault('ssl.keystore.key', read(mounted('certs/kafka.keystore.key')))
    settings.setDefault('ssl.keystore.certificate.chain', read(store('keystore')))
  } else {
    settings.setDefault('ssl.keystore.location', store('keystore'))
    settings.setDefault('ssl.keystore.password', password)
    settings.setDefault('ssl.truststore.password', password)
  }
}

function addUsers({ settings, variables, mounted }: BitnamiSetup, listeners: string[]): void {
  settings.setDefault('sasl.enabled.mechanisms', 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512')
  const listOf = (name: string) => variables.use(name)?.match(/[^,;\s]+/g) ?? []
  const names = listOf('KAFKA_CLIENT_USERS')
  const passwords = listOf('KAFKA_CLIENT_PASSWORDS')
  if (names.length !== passwords.length) {
    const message = 'KAFKA_CLIENT_PASSWORDS must have one password for each of KAFKA_CLIENT_USERS'
    return settings.findings.add(null, 'refused', message)
  }
  if (names.length === 0) return
  const users = new Map(names.map((name, index) => [name, passwords[index] ?? '']))
  const mechanisms = settings.list('sasl.enabled.mechanisms')
  if (mechanisms.includes('PLAIN') && mounted('kafka_jaas.conf') === undefined) {
    for (const listener of listeners) {
      const key = `listener.name.${listener.toLowerCase()}.plain.sasl.jaas.config`
      settings.setDefault(key, plainJaas(users))
    }
  }
  const ofScram = mechanisms
    .filter((mechanism) => mechanism.startsWith('SCRAM-'))
    .flatMap((mechanism) =>
      [...users].map(([name, password]) => `${mechanism}=[name="${name}",password="${password}"]`),
    )
  if (ofScram.length > 0) settings.setDefault('samsa.bootstrap.scram', ofScram.join(','))
}
