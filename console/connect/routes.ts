// Routes for Kafka Connect's connectors. The worker knows nothing of the person, so with a log-in
// reading requires Describe on the cluster and changing requires Alter. No secret leaves here.
// Loaded for the first such request.

import { createHmac, randomBytes } from 'node:crypto'
import { anyObject, text, wholeNumber } from '@samsa/base/json-shape'
import { aclOperations } from '@samsa/kafka-client/access/acls'
import { throwIfError } from '@samsa/kafka-client/errors'
import { HttpError } from '../http/errors.ts'
import { type Fields, fieldsOf } from '../http/fields.ts'
import { type Call, change, get, type Route } from '../http/routes.ts'
import { configKeysMax, configValueMax, traceMax } from './limits.ts'
import { mask, Secrets, unmasked } from './secrets.ts'
import type { ConfigPreview, ConnectorConfig, ConnectorView, InstanceStatus } from './types.ts'
import { type ConnectOptions, Worker, WorkerError } from './worker.ts'

const path = '/api/connectors/:connector'
const classKey = 'connector.class'

export function connectRoutes(options: ConnectOptions): readonly Route[] {
  const worker = new Worker(options)
  const connectors = new Connectors(worker)
  const altering = (
    last: string,
    audited: Parameters<typeof change>[1],
    handle: (name: string, fields: Fields) => Promise<unknown>,
  ) =>
    change(`${path}/${last}`, audited, async (call) => {
      await authorize(call, 'Alter')
      return await handle(call.names.connector ?? '', call.fields)
    })
  return [
    get('/api/connectors', async (call) => {
      await authorize(call, 'Describe')
      return await worker.list()
    }),
    get(path, async (call): Promise<ConnectorView> => {
      const { mayAlter } = await authorize(call, 'Describe')
      return { ...(await connectors.describe(call.names.connector ?? '')), mayAlter }
    }),
    altering('pause', { action: 'pause-connector' }, (name) => worker.pause(name)),
    altering('resume', { action: 'resume-connector' }, (name) => worker.resume(name)),
    altering('restart', { action: 'restart-connector', fields: ['onlyFailed'] }, (name, fields) =>
      connectors.restart(name, fields),
    ),
    altering('restart-task', { action: 'restart-task', fields: ['task'] }, (name, fields) =>
      connectors.restartTask(name, fields),
    ),
    // Counts as a change: to validate, a plugin may log in to the address in the edited config.
    altering('config/preview', { action: 'validate-connector' }, (name, fields) =>
      connectors.preview(name, fields),
    ),
    altering('config', { action: 'change-connector', fields: ['changes.key'] }, (name, fields) =>
      connectors.configure(name, fields),
    ),
  ]
}

/** The brokers decide (KIP-430), so nothing is permitted while none of them responds. */
async function authorize({ cluster, isOther }: Call, needed: 'Describe' | 'Alter') {
  if (!isOther) return { mayAlter: true }
  const request = { includeClusterAuthorizedOperations: true }
  const { response } = await cluster.retrying(() => cluster.toAny('describeCluster', request))
  throwIfError(response.errorCode, 'the cluster', response.errorMessage)
  const may = (operation: typeof needed) =>
    (response.clusterAuthorizedOperations & (1 << aclOperations[operation])) !== 0
  if (may(needed)) return { mayAlter: may('Alter') }
  const what = needed === 'Alter' ? 'changing' : 'viewing'
  throw new HttpError(403, `${what} connectors requires the ${needed} permission on the cluster`)
}

class Connectors {
  readonly #worker: Worker
  /** A digest without a key would let a reader test guesses of the secrets. */
  readonly #versionKey = randomBytes(32)

  constructor(worker: Worker) {
    this.#worker = worker
  }

  async describe(name: string): Promise<Omit<ConnectorView, 'mayAlter'>> {
    const [config, { type, status, tasks }] = await Promise.all([
      this.#worker.config(name),
      this.#worker.status(name),
    ])
    const secrets = await this.#secretsOf(config)
    const redact = secrets.redactor(config)
    const shown = <T extends InstanceStatus>(one: T): T => ({
      ...one,
      trace: one.trace && shortened(redact(one.trace)),
    })
    return {
      name,
      type,
      status: shown(status),
      tasks: tasks.map(shown),
      config: secrets.masked(config),
      mask,
      version: this.#versionOf(config),
    }
  }

  async restart(name: string, { onlyFailed }: Fields): Promise<void> {
    await this.#worker.restart(name, { onlyFailed: onlyFailed === true })
  }

  async restartTask(name: string, fields: Fields): Promise<void> {
    await this.#worker.restartTask(name, fieldsOf(fields, { task: wholeNumber }).task)
  }

  async preview(name: string, fields: Fields): Promise<ConfigPreview> {
    const { desired, changes, redact } = await this.#edit(name, fields)
    const validating = this.#worker.validate(desired[classKey] ?? '', desired)
    const errors = await validating.catch(rethrowRedacted(redact))
    return {
      changes,
      errors: errors.map(({ key, message }) => ({ key, message: shortened(redact(message)) })),
    }
  }

  /** `changes` of the request are those of the preview; the audit log takes their keys. */
  async configure(name: string, fields: Fields): Promise<void> {
    const { desired, changes, redact } = await this.#edit(name, fields)
    if (JSON.stringify(fields.changes) !== JSON.stringify(changes)) {
      throw new HttpError(409, 'the changes are not those of the preview: preview them again')
    }
    // The worker validates the config again.
    await this.#worker.configure(name, desired).catch(rethrowRedacted(redact))
  }

  async #edit(name: string, fields: Fields) {
    const edited = configIn(fields)
    const present = await this.#worker.config(name)
    if (fieldsOf(fields, { version: text }).version !== this.#versionOf(present)) {
      const fix = 'close this dialog and edit the new config'
      throw new HttpError(409, `the config has changed since you opened it: ${fix}`)
    }
    // Another plugin would not know which keys are passwords, so the next view would show them.
    if (edited[classKey] !== present[classKey]) {
      throw new HttpError(400, `${classKey} cannot be changed here: use Connect's REST API`)
    }
    if ((edited.name ?? name) !== name) throw new HttpError(400, 'a connector cannot be renamed')
    const desired: ConnectorConfig = { ...unmasked(edited, present), name }
    const secrets = await this.#secretsOf(present)
    const changes = secrets.changes({ ...present, name }, desired)
    return { desired, changes, redact: secrets.redactor(present, desired) }
  }

  async #secretsOf(config: ConnectorConfig): Promise<Secrets> {
    return new Secrets(await this.#worker.passwordKeys(config[classKey] ?? ''))
  }

  #versionOf(config: ConnectorConfig): string {
    const entries = Object.entries(config).toSorted(([a], [b]) => (a < b ? -1 : 1))
    return createHmac('sha256', this.#versionKey).update(JSON.stringify(entries)).digest('hex')
  }
}

/** Numbers and booleans become text, as they do in the worker. */
function configIn(fields: Fields): ConnectorConfig {
  const entries = Object.entries(fieldsOf(fields, { config: anyObject }).config)
  if (entries.length > configKeysMax) {
    throw new HttpError(400, `a config has at most ${configKeysMax} keys`)
  }
  return Object.fromEntries(
    entries.map(([key, value]) => {
      if (typeof value === 'number' || typeof value === 'boolean') return [key, String(value)]
      if (value === null || (typeof value === 'string' && value.length <= configValueMax)) {
        return [key, value]
      }
      throw new HttpError(400, `${key} must be a text of up to ${configValueMax} characters`)
    }),
  )
}

function rethrowRedacted(redact: (text: string) => string): (error: unknown) => never {
  return (error) => {
    if (!(error instanceof WorkerError)) throw error
    throw new HttpError(error.status, shortened(redact(error.message)))
  }
}

/** Keeps both ends, as the root cause is at the end of a Java stack trace. */
function shortened(text: string): string {
  if (text.length <= traceMax) return text
  return `${text.slice(0, traceMax / 2)}\n…\n${text.slice(-traceMax / 2)}`
}
