// `kubectl samsa report`: collects information for remote support in a directory: resources, the
// objects created for them, events, and the last lines of logs. Leaves out values of Secrets and
// environment variables that look secret. Lists what could not be read.

import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { labelKeys } from '@samsa/operator/desired/names'
import type { KubeClient } from '@samsa/operator/kube/client'
import { type Kind, type KubeObject, kinds, pathOf } from '@samsa/operator/kube/objects'
import { text } from '../command/options.ts'
import { CommandError } from '../errors.ts'
import { note } from '../format/print.ts'
import { defineKubeCommand } from './kube-command.ts'
import { redacted } from './redact.ts'

const logLinesMax = 2_000

/** File name, resource kind, and whether to include only objects created for the cluster. */
const parts: readonly (readonly [file: string, kind: Kind, isOwned: boolean])[] = [
  ['topics', kinds.kafkaTopic, false],
  ['users', kinds.kafkaUser, false],
  ['mirrors', kinds.kafkaMirror, false],
  ['queues', kinds.kafkaQueue, false],
  ['exchanges', kinds.kafkaExchange, false],
  ['policies', kinds.kafkaPolicy, false],
  ['schemas', kinds.kafkaSchema, false],
  ['pods', kinds.pod, true],
  ['volume-claims', kinds.volumeClaim, true],
  ['services', kinds.service, true],
  ['secrets', kinds.secret, true],
  ['disruption-budgets', kinds.disruptionBudget, true],
  ['network-policies', kinds.networkPolicy, true],
  ['events', kinds.event, false],
]

export const kubeReport = defineKubeCommand({
  options: { output: text('DIR', 'Directory for the report; samsa-report-<cluster> when absent.') },
  notes: `Contains no passwords, keys or certificates; of Secrets it lists only the names of their
entries. Still review it before sharing it, as it contains names and addresses.

Example:
  kubectl samsa report orders --output /tmp/report && tar czf report.tgz -C /tmp report`,
  async run({ options, client, cluster, namespace, io }) {
    const { name } = cluster.metadata
    const dir = options.output ?? `samsa-report-${name}`
    const save = writer(dir)
    const problems: string[] = []
    save('cluster.json', redacted(cluster))
    const pods: KubeObject[] = []
    for (const [file, kind, isOwned] of parts) {
      const labelSelector = `${labelKeys.cluster}=${name}`
      const where = isOwned ? { namespace, labelSelector } : { namespace }
      try {
        const { items } = await client.list(kind, where, io.signal)
        if (kind === kinds.pod) pods.push(...items)
        save(`${file}.json`, items.map(redacted))
      } catch (error) {
        problems.push(`${file}: ${error instanceof Error ? error.message : String(error)}`)
      }
    }
    for (const pod of pods) await saveLog(client, pod, save, problems, io.signal)
    save('problems.json', problems)
    await note(io, `the report is in ${dir}; ${problems.length} parts could not be read`)
  },
})

type Save = (file: string, content: unknown) => void

function writer(dir: string): Save {
  try {
    mkdirSync(join(dir, 'logs'), { recursive: true })
  } catch (error) {
    throw new CommandError(`${dir} cannot be made`, 1, { cause: error })
  }
  return (file, content) => {
    const body =
      typeof content === 'string' ? content : `${JSON.stringify(content, undefined, 2)}\n`
    writeFileSync(join(dir, file), body)
  }
}

async function saveLog(
  client: KubeClient,
  { metadata: { namespace, name } }: KubeObject,
  save: Save,
  problems: string[],
  signal: AbortSignal,
): Promise<void> {
  const path = pathOf(kinds.pod, namespace, name, 'log')
  // The container is named, as the pod may have others.
  const query = { container: 'samsa', tailLines: String(logLinesMax) }
  const lines: string[] = []
  try {
    const stream = await client.transport.stream({ method: 'GET', path, query, signal })
    try {
      for await (const line of stream.lines) {
        if (lines.length < logLinesMax) lines.push(line)
      }
    } finally {
      stream.close()
    }
    if (stream.status >= 300) throw new Error(lines.join(' ').slice(0, 300))
    save(`logs/${name}.log`, `${lines.join('\n')}\n`)
  } catch (error) {
    problems.push(`log of ${name}: ${error instanceof Error ? error.message : String(error)}`)
  }
}
