// `samsa kube convert`: prints the resources of Strimzi and of RabbitMQ's topology operator as
// ours, and lists what differs. Calls no API server. Secrets go only into a file that the user
// names.

import { writeFileSync } from 'node:fs'
import { convertStrimzi } from '@samsa/operator/strimzi/convert'
import type { Finding, Level, PlainObject } from '@samsa/operator/strimzi/fields'
import { defineCommand } from '../command/command.ts'
import { isTerminal, write } from '../command/io.ts'
import { flag, text } from '../command/options.ts'
import { CommandError, UsageError } from '../errors.ts'
import { manifestText, readManifests, reportOf } from './manifests.ts'
import { convertRabbitMq } from './rabbitmq/convert.ts'
import { isFromRabbitMq } from './rabbitmq/originals.ts'
import { clusterRefOf, titleOf } from './resource-parts.ts'

export const kubeConvert = defineCommand({
  positionals: '[file...]',
  positionalsMax: Number.POSITIVE_INFINITY,
  options: {
    secrets: text('FILE', 'Copy the Secrets of users and authorities into this new file.'),
    suffix: text('WORD', 'Append -WORD to names of clusters and Secrets, to run beside the old.'),
    zones: text('A,B,C', 'The zones to spread nodes and replicas over.'),
    cluster: text('[NAMESPACE/]NAME', "The KafkaCluster for RabbitMQ's resources."),
    acceptLessSafe: flag('Convert even if a protection has no counterpart.'),
    json: flag('Write JSON instead of YAML.'),
  },
  notes: `Reads Strimzi's Kafka, KafkaNodePool, KafkaTopic and KafkaUser, and RabbitMQ's Queue,
Exchange, Binding, Policy, OperatorPolicy, Vhost, User, Permission and TopicPermission, with their
Secrets, from files or standard input. What has no counterpart is listed on standard error. No
records are moved.

Examples:
  kubectl get strimzi,secrets -o yaml |
    samsa kube convert --suffix samsa --secrets secrets.yaml > samsa.yaml
  kubectl get rabbitmq,secrets -o yaml | samsa kube convert --cluster shop > samsa.yaml`,
  async run({ options, positionals, io }) {
    if (positionals.length === 0 && isTerminal(io.stdin)) {
      throw new UsageError('name the files with the resources, or pipe them in')
    }
    if (options.suffix !== undefined && !/^[a-z0-9]{1,20}$/.test(options.suffix)) {
      throw new UsageError('--suffix has up to 20 lower-case letters and digits')
    }
    const cluster = clusterRefOf(options.cluster)
    const objects = await readManifests(positionals.length === 0 ? ['-'] : positionals, io)
    const suffix = options.suffix === undefined ? '' : `-${options.suffix}`
    if (cluster !== undefined && !objects.some(isFromRabbitMq)) {
      throw new UsageError("--cluster is for RabbitMQ's resources, and the input has none")
    }
    const ofRabbitMq = convertRabbitMq(objects, { suffix, cluster })
    const { secrets, ...ofStrimzi } = convertStrimzi(
      objects.filter((one) => !isFromRabbitMq(one)),
      {
        suffix,
        zones: options.zones?.match(/[^\s,]+/g) ?? [],
        keepsSecrets: options.secrets !== undefined,
      },
    )
    const resources = [...ofStrimzi.resources, ...ofRabbitMq.resources]
    const findings = [...ofStrimzi.findings, ...ofRabbitMq.findings, ...duplicatesIn(resources)]
    await write(io.stderr, reportOf(findings))
    const has = (level: Level) => findings.some((one) => one.level === level)
    if (has('error')) throw new CommandError('nothing is written: correct the errors in the input')
    if (resources.length === 0) throw new CommandError('the input has nothing to convert')
    if (has('less safe') && !options.acceptLessSafe) {
      throw new CommandError(
        "nothing is written: read the lines marked 'less safe', then add --accept-less-safe",
      )
    }
    if (options.secrets !== undefined) writeSecrets(options.secrets, manifestText(secrets, options))
    await write(io.stdout, manifestText(resources, options))
  },
})

/** Users of Strimzi and of RabbitMQ may have one name, and kubectl would keep only the second. */
function duplicatesIn(resources: readonly PlainObject[]): Finding[] {
  return [...Map.groupBy(resources, titleOf)]
    .filter(([, same]) => same.length > 1)
    .map(([resource]) => ({ level: 'error', resource, field: '', text: 'is in the result twice' }))
}

/** An existing file may be readable by others, or be the only copy of the originals. */
function writeSecrets(path: string, content: string): void {
  try {
    writeFileSync(path, content, { flag: 'wx', mode: 0o600 })
  } catch (error) {
    throw new UsageError(`--secrets must name a new file: ${(error as Error).message}`)
  }
}
