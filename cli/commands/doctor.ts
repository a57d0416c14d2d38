// `samsa doctor`: names a cluster's risks with their fixes, and writes a bundle for a bug report.

import { readFile, writeFile } from 'node:fs/promises'
import { bundleOf, collectExtras } from '@samsa/doctor/bundle'
import { runChecks } from '@samsa/doctor/checks/table'
import { collectSnapshot } from '@samsa/doctor/collect'
import { defaultObserveMs, defaultTimeoutMs } from '@samsa/doctor/limits'
import {
  type CheckName,
  checkNames,
  type Diagnosis,
  type Severity,
  severities,
} from '@samsa/doctor/types'
import { counted } from '@samsa/kafka-client/counted'
import { defineClientCommand } from '../command/client-command.ts'
import { readClientConfig } from '../command/client-config.ts'
import { write } from '../command/io.ts'
import { choice, duration, flag, repeated, text, withDefault } from '../command/options.ts'
import { secretOf } from '../command/secret.ts'
import { CommandError, UsageError } from '../errors.ts'
import { paintFor } from '../format/colour.ts'
import { note, printJson } from '../format/print.ts'
import { formatDiagnosis } from './doctor-output.ts'

export const doctor = defineClientCommand({
  positionals: '',
  options: {
    failOn: withDefault(
      choice([...severities, 'never'], 'The lowest severity that gives exit code 1.'),
      'critical',
    ),
    strict: flag('Also end with exit code 1 if a check could not see all that it needs.'),
    skip: repeated('CHECK', 'A check to leave out; several may be separated by commas.'),
    observe: withDefault(
      duration('TIME', 'How long a group with waiting records has to commit.'),
      defaultObserveMs,
      '10s',
    ),
    timeout: withDefault(
      duration('TIME', 'How long to wait for the answers of each step.'),
      defaultTimeoutMs,
      '10s',
    ),
    bundle: text('FILE', 'Also write what a bug report needs, as JSON.'),
    metricsTokenFile: text('FILE', "With --bundle: a token for the brokers' /metrics."),
  },
  notes: `Works with any Kafka cluster, and changes nothing. A check that could not run is
listed as not checked. The checks are:
${checkNames.slice(0, 7).join(', ')},
${checkNames.slice(7).join(', ')}.

A bundle has no records, passwords or keys. It has names and addresses: read it before you share it.

Examples:
  samsa doctor
  samsa doctor --fail-on warning --skip backup --json
  samsa doctor --bundle report.json`,
  async run({ options, cluster, context, io, json }) {
    const { bundle, metricsTokenFile, timeout: timeoutMs } = options
    const names = checksWithout(options.skip)
    if (timeoutMs === 0) throw new UsageError('--timeout must be more than 0')
    if (metricsTokenFile !== undefined && bundle === undefined) {
      throw new UsageError('--metrics-token-file goes with --bundle')
    }
    const collectForBundle = async () => {
      const token = metricsTokenFile === undefined ? null : await readToken(metricsTokenFile)
      // Its warnings were printed when the cluster was opened.
      const { tls } = await readClientConfig(context.commandConfig, { env: io.env, warn() {} })
      return await collectExtras(cluster, { timeoutMs, tls, token })
    }
    const extras = bundle === undefined ? null : await collectForBundle()
    const observeMs = names.includes('groups') ? options.observe : 0
    const snapshot = await collectSnapshot(cluster, { timeoutMs, observeMs })
    const diagnosis = runChecks(snapshot, names)
    if (json) await printJson(io, diagnosis)
    else await write(io.stdout, formatDiagnosis(diagnosis, paintFor(io)))
    if (bundle !== undefined && extras !== null) {
      const { text: content, missing } = bundleOf(diagnosis, snapshot, extras)
      await writeFile(bundle, content, { mode: 0o600 })
      const lacks =
        missing.length === 0
          ? ''
          : `; "missing" lists ${counted(missing.length, 'part')} that it lacks`
      await note(io, `the bundle is in ${bundle}${lacks}`)
    }
    throwIfFailed(diagnosis, options)
  },
})

async function readToken(path: string): Promise<string> {
  return secretOf(await readFile(path, 'utf8'), path).trim()
}

function checksWithout(skip: readonly string[]): CheckName[] {
  const skipped = skip.flatMap((list) => list.split(','))
  const unknown = skipped.find((name) => checkNames.every((known) => known !== name))
  if (unknown !== undefined) {
    throw new UsageError(`--skip '${unknown}' is none of ${checkNames.join(', ')}`)
  }
  const names = checkNames.filter((name) => !skipped.includes(name))
  if (names.length === 0) throw new UsageError('--skip leaves no check')
  return names
}

function throwIfFailed(
  { findings, checks }: Diagnosis,
  { failOn, strict }: { readonly failOn: Severity | 'never'; readonly strict: boolean },
): void {
  const failing = failOn === 'never' ? [] : severities.slice(0, severities.indexOf(failOn) + 1)
  const ids = findings.filter(({ severity }) => failing.includes(severity)).map(({ id }) => id)
  const names = checks.filter((one) => strict && one.notChecked.length > 0).map(({ name }) => name)
  const reasons = [
    ...(ids.length > 0 ? [`found: ${ids.join(', ')}`] : []),
    ...(names.length > 0 ? [`not checked: ${names.join(', ')}`] : []),
  ]
  if (reasons.length > 0) throw new CommandError(reasons.join('; '))
}
