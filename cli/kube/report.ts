// `kubectl samsa report`: collects information for remote support in a directory: resources, the
// objects created for them, events, and the last lines of logs. Leaves out values of Secrets and
// environment variables that look secret. Lists what could not be read.

import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { labelKeys } from '@samsa/operator/desired/names'
import type { KubeClient } from '@samsa/operator/kube/client'
import { type Kind, type KubeObject, kinds, pathOf } from '@samsa/operator/kube/objects'
import { text } from '../command/options.ts'
import { isSecretConfig } from '../command/secret.ts'
import { CommandError } from '../errors.ts'
import { note } from '../format/print.ts'
import { defineKubeCommand } from './kube-command.ts'

const hidden = '(hidden)'
const secretWord = /password|passwd|secret|token|credential|api-?key|private/i

/** Whether a field, environment variable or config with this name contains a secret. */
const isSecret = (name: string) => secretWord.test(name) || isSecretConfig(name)

/** This annotation contains the whole object again, as it was applied. */
const isLastApplied = (name: string) => name === 'kubectl.kubernetes.io/last-applied-configuration'

/** Names of Secrets are kept, as they help to diagnose problems. */
const isReference = (name: string) => name === 'secretName' || name === 'secret'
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

/** Removes secrets from a Kubernetes object. */
function redacted(value: unknown): unknown {
  return hide(value)
}

function hide(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(hide)
  if (typeof value !== 'object' || value === null) return value
  const provided = value as Record<string, unknown>
  const isOfSecret = provided['kind'] === 'Secret'
  const shown: Record<string, unknown> = {}
  for (const [name, inner] of Object.entries(provided)) {
    if (name === 'managedFields' || isLastApplied(name)) continue
    if (isOfSecret && (name === 'data' || name === 'stringData')) shown[name] = keysOnly(inner)
    else if (name === 'value' && isSecret(String(provided['name']))) shown[name] = hidden
    else if (typeof inner === 'string' && isSecret(name) && !isReference(name)) {
      shown[name] = hidden
    } else shown[name] = hide(inner)
  }
  return shown
}

function keysOnly(data: unknown): unknown {
  if (typeof data !== 'object' || data === null) return data
  return Object.fromEntries(Object.keys(data).map((key) => [key, hidden]))
}
