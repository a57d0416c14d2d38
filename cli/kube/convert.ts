// `samsa kube convert`: prints Strimzi's resources as ours, and lists what differs. Calls no API
// server. Secrets go only into a file that the user names.

import { writeFileSync } from 'node:fs'
import { convertStrimzi } from '@samsa/operator/strimzi/convert'
import type { Finding, Level } from '@samsa/operator/strimzi/fields'
import { visible } from '@samsa/proto/text'
import { defineCommand } from '../command/command.ts'
import { isTerminal, write } from '../command/io.ts'
import { flag, text } from '../command/options.ts'
import { CommandError, UsageError } from '../errors.ts'
import { manifestText, readManifests } from './manifests.ts'

export const kubeConvert = defineCommand({
  positionals: '[file...]',
  positionalsMax: Number.POSITIVE_INFINITY,
  options: {
    secrets: text('FILE', 'Copy the Secrets of users and authorities into this new file.'),
    suffix: text('WORD', "Append -WORD to names of clusters and Secrets, to run beside Strimzi's."),
    zones: text('A,B,C', 'The zones to spread nodes and replicas over.'),
    acceptLessSafe: flag('Convert even if a protection has no counterpart.'),
    json: flag('Write JSON instead of YAML.'),
  },
  notes: `Reads Kafka, KafkaNodePool, KafkaTopic and KafkaUser, and their Secrets, from files or
standard input. What has no counterpart is listed on standard error. No records are moved.

Example:
  kubectl get strimzi,secrets -o yaml |
    samsa kube convert --suffix samsa --secrets secrets.yaml > samsa.yaml`,
  async run({ options, positionals, io }) {
    if (positionals.length === 0 && isTerminal(io.stdin)) {
      throw new UsageError("name the files with Strimzi's resources, or pipe them in")
    }
    if (options.suffix !== undefined && !/^[a-z0-9]{1,20}$/.test(options.suffix)) {
      throw new UsageError('--suffix has up to 20 lower-case letters and digits')
    }
    const objects = await readManifests(positionals.length === 0 ? ['-'] : positionals, io)
    const { resources, secrets, findings } = convertStrimzi(objects, {
      suffix: options.suffix === undefined ? '' : `-${options.suffix}`,
      zones: options.zones?.match(/[^\s,]+/g) ?? [],
      keepsSecrets: options.secrets !== undefined,
    })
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

/** The gravest come last, where a terminal still shows them. */
function reportOf(findings: readonly Finding[]): string {
  const levels: readonly Level[] = ['left out', 'note', 'less safe', 'error']
  return levels
    .flatMap((level) => findings.filter((one) => one.level === level))
    .map((one) => [one.level, one.resource, one.field, one.text].filter(Boolean).join(': '))
    .map((line) => `${visible(line)}\n`)
    .join('')
}

/** An existing file may be readable by others, or be the only copy of the originals. */
function writeSecrets(path: string, content: string): void {
  try {
    writeFileSync(path, content, { flag: 'wx', mode: 0o600 })
  } catch (error) {
    throw new UsageError(`--secrets must name a new file: ${(error as Error).message}`)
  }
}
