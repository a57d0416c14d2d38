// Runs the admin operations that a request carries, after Kafka's handler has answered the rest of
// it: checks each row's right, and records its changes in the audit log.

import { checked } from '@samsa/base/json-shape'
import { ControllerError } from '@samsa/controller/errors'
import { adminOperationBytesMax } from '@samsa/proto/kafka/admin-operation'
import { apis } from '@samsa/proto/kafka/apis'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { BrokerError } from '../../../runtime/errors.ts'
import { Caller, type CallerServices } from '../../shared/rules/caller.ts'
import { recordChanges } from '../audit/change.ts'
import type { AdminOperation, ErrorFields, FieldOperation, NamedOperation } from './operation.ts'

/** A row with the service that it acts on. */
export interface BoundOperation<Row = AdminOperation<unknown>> {
  readonly row: Row
  readonly service: unknown
}

export interface AdminCaller {
  readonly principal: string
  readonly clientHost: string
  readonly listener: string
}

type Fields = Readonly<Record<string, unknown>>

export class AdminOperations {
  readonly #options: CallerServices
  readonly #inFields: BoundOperation<FieldOperation<unknown>>[] = []
  readonly #byName = new Map<string, BoundOperation<NamedOperation<unknown>>>()

  constructor(operations: readonly BoundOperation[], options: CallerServices) {
    this.#options = options
    for (const { row, service } of operations) {
      if ('name' in row) this.#byName.set(row.name, { row, service })
      else this.#inFields.push({ row, service })
    }
  }

  /** Returns the fields to add to the response of the API with this name. */
  async respond(api: string, decoded: unknown, client: AdminCaller): Promise<Fields> {
    const { principal, clientHost: host, listener } = client
    const caller = new Caller(this.#options, { principal, host, listener }, api)
    const request = decoded as Fields
    const responses: Record<string, unknown> = {}
    for (const bound of this.#inFields) {
      const { row } = bound
      const own = apis[row.api].name === api && request[row.requestField]
      if (!own) continue
      responses[row.responseField] = await this.#runInField(bound, own, caller)
    }
    const named = request['samsaOperation'] as { name: string; body: Buffer } | null | undefined
    if (named) responses['samsaOperation'] = await this.#runNamed(named, caller)
    return responses
  }

  async #runInField(
    bound: BoundOperation<FieldOperation<unknown>>,
    request: unknown,
    caller: Caller,
  ) {
    const response = await this.#run(bound, request, caller).catch((error: unknown) =>
      bound.row.refusal(errorFieldsOf(error), request),
    )
    this.#record(bound, request, caller, response as Partial<ErrorFields>)
    return response
  }

  async #runNamed({ name, body }: { name: string; body: Buffer }, caller: Caller) {
    const refusal = (error: unknown) => ({ ...errorFieldsOf(error), body: null })
    const bound = this.#byName.get(name)
    if (bound === undefined) {
      return refusal(new BrokerError('UNSUPPORTED_VERSION', 'this broker lacks the operation'))
    }
    let request: unknown
    try {
      const [{ takes }, json] = [bound.row, jsonOf(body)]
      request = takes === undefined ? null : checked(takes, json, 'the request', invalid)
    } catch (error) {
      return refusal(error)
    }
    const response = await this.#run(bound, request, caller).then((result) => {
      const json = Buffer.from(JSON.stringify(result ?? null))
      return { errorCode: errorCodes.NONE, errorMessage: null, body: json }
    }, refusal)
    this.#record(bound, request, caller, response)
    return response
  }

  async #run({ row, service }: BoundOperation, request: unknown, caller: Caller) {
    const right = row.right(request)
    if (right !== null) caller.require(right, 'CLUSTER')
    return await row.run(service, request, caller.identity)
  }

  #record(
    { row, service }: BoundOperation,
    request: unknown,
    caller: Caller,
    { errorCode = errorCodes.NONE }: { readonly errorCode?: number },
  ): void {
    if (!this.#options.audit.isEnabledFor('change')) return
    const changes = row.changes(request, service).map((change) => ({ ...change, errorCode }))
    recordChanges(caller, changes)
  }
}

/** Any other error is a bug, and closes the connection. */
function errorFieldsOf(error: unknown): ErrorFields {
  if (!(error instanceof BrokerError || error instanceof ControllerError)) throw error
  return { errorCode: errorCodes[error.kafkaError], errorMessage: error.message }
}

const invalid = (problem: string) => new BrokerError('INVALID_REQUEST', problem)

function jsonOf(body: Buffer): unknown {
  if (body.length > adminOperationBytesMax) {
    throw invalid(`the body has over ${adminOperationBytesMax} bytes`)
  }
  try {
    return JSON.parse(body.toString())
  } catch {
    throw invalid('the body must be JSON')
  }
}
