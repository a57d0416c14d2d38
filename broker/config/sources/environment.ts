// Reads a node's settings from its environment, by the rules of the images apache/kafka and
// confluentinc/cp-kafka (KAFKA_*) and of Bitnami's (KAFKA_CFG_*, and bitnami.ts).

import { unescapeValue } from '../properties.ts'
import { addBitnamiSecurity, bitnamiFolders } from './bitnami.ts'
import { jaasProperty } from './jaas-file.ts'
import { type Machine, readValue } from './machine.ts'
import type { Settings } from './settings.ts'
import { Variables } from './variables.ts'

/** What the images pass to kafka-storage.sh and to Java. */
export interface ImageOptions {
  readonly clusterId: string | undefined
  readonly initialControllers: string | undefined
  readonly jaasFile: string | undefined
}

const bitnamiPrefix = 'KAFKA_CFG_'
const apacheFolder = '/mnt/shared/config'
const secretsFolder = '/etc/kafka/secrets'
const ofJava = /_OPTS$|^KAFKA_(JMX|LOG4J|TOOLS_LOG4J)_/

/** The keys that get the path of a file in the folder of secrets, or its content. */
const secretKeys: Readonly<Record<string, string>> = {
  KAFKA_SSL_KEYSTORE_FILENAME: 'ssl.keystore.location',
  KAFKA_SSL_TRUSTSTORE_FILENAME: 'ssl.truststore.location',
  KAFKA_SSL_KEY_CREDENTIALS: 'ssl.key.password',
  KAFKA_SSL_KEYSTORE_CREDENTIALS: 'ssl.keystore.password',
  KAFKA_SSL_TRUSTSTORE_CREDENTIALS: 'ssl.truststore.password',
}

/** The configs that Bitnami's image also takes from NAME_FILE. */
const fileVariables: readonly string[] = [
  'KAFKA_CFG_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS',
  'KAFKA_CFG_SASL_ENABLED_MECHANISMS',
]

export function readEnvironment(settings: Settings, machine: Machine): ImageOptions {
  const variables = new Variables(machine, settings.findings)
  const folders = bitnamiFolders(variables)
  const mounted = (name: string, among = folders) =>
    among.map((folder) => `${folder}/${name}`).find((path) => machine.exists(path))
  const options = {
    clusterId: readClusterId(settings, variables),
    initialControllers: variables.use('KAFKA_INITIAL_CONTROLLERS'),
    jaasFile: mounted('kafka_jaas.conf'),
  }
  const bitnamiFile = mounted('server.properties')
  const file = bitnamiFile ?? mounted('server.properties', [apacheFolder])
  if (file !== undefined) settings.addProperties(machine.read(file, 'properties'))

  const ofBitnami = variables.names.filter((name) => name.startsWith(bitnamiPrefix))
  if (bitnamiFile !== undefined) {
    for (const name of ofBitnami) {
      variables.take(name)
      settings.findings.add(name, 'no effect', `${name} has no effect beside ${bitnamiFile}`)
    }
  } else if (ofBitnami.length > 0) {
    for (const name of ofBitnami) addVariable(settings, variables, name)
    addBitnamiSecurity({ settings, variables, machine, mounted })
  }
  for (const name of variables.names) {
    if (!(name in secretKeys)) addVariable(settings, variables, name)
  }
  addSecrets(settings, variables, machine)
  return options
}

function readClusterId({ findings }: Settings, variables: Variables): string | undefined {
  const names = ['CLUSTER_ID', 'KAFKA_CLUSTER_ID', 'KAFKA_KRAFT_CLUSTER_ID']
  const [id, other] = new Set(names.flatMap((name) => variables.use(name)?.trim() ?? []))
  if (other !== undefined) {
    findings.add(null, 'refused', `The cluster has two ids: set only one of ${names.join(', ')}`)
  } else if (id !== undefined && !/^[\w.+/=-]{1,255}$/.test(id)) {
    findings.add(null, 'refused', 'Write the cluster id as up to 255 letters, digits, - and _')
  }
  return id
}

function addVariable(settings: Settings, variables: Variables, variable: string): void {
  const { findings } = settings
  const plain = fileVariables.find((name) => variable === `${name}_FILE`)
  const value = plain === undefined ? variables.take(variable) : (variables.use(plain) ?? '')
  const key = keyOf(plain ?? variable)
  if (ofJava.test(variable)) {
    const namesJaas = variable === 'KAFKA_OPTS' && value.includes(jaasProperty)
    const name = namesJaas ? `${variable} (except for PLAIN users in its JAAS file)` : variable
    return findings.add(name, 'passed over', 'it is for Java')
  }
  if (variable.endsWith('_COMMAND') && value !== '') {
    const fix = `set ${variable.replace(/_COMMAND$/, '')} to its result`
    return findings.add(variable, 'refused', `${variable} is not run: ${fix}`)
  }
  if (value === '' && (key === 'listeners' || key === 'advertised.listeners')) return
  // The images write the value into a properties file as it is.
  const text = findings.attempt(variable, () => unescapeValue(value, `in ${variable}`))
  if (text === undefined) return
  const earlier = settings.variableOf(key)
  if (earlier !== undefined && plain === undefined) {
    return findings.add(variable, 'no effect', `${variable} has no effect beside ${earlier}`)
  }
  settings.set(key, { text, variable })
}

function keyOf(variable: string): string {
  const key = variable
    .replace(/^KAFKA_(CFG_)?/, '')
    .toLowerCase()
    .replace(/_{1,3}/g, (run) => '._-'.charAt(run.length - 1))
  if (!variable.startsWith(bitnamiPrefix)) return key
  return key.replace(/^(listener\.name\.sasl)\.(ssl|plaintext)\./, '$1_$2.')
}

function addSecrets(settings: Settings, variables: Variables, machine: Machine): void {
  for (const [variable, key] of Object.entries(secretKeys)) {
    const name = variables.take(variable)
    if (name === '') continue
    const path = `${secretsFolder}/${name}`
    if (key.endsWith('.location')) {
      settings.set(key, { text: path, variable })
    } else if (machine.exists(path)) {
      const text = settings.findings.attempt(variable, () => readValue(machine, path))
      if (text !== undefined) settings.set(key, { text, variable })
    } else {
      // Not shown, as people put the password itself here.
      const message = `${variable} must name a file in ${secretsFolder} that has the password`
      settings.findings.add(variable, 'refused', message)
    }
  }
}
