// A row of the table of admin operations: what Samsa's commands, console and operator ask of a
// broker beyond Kafka's own APIs. Each travels in a tagged field of a Kafka request.

import type { Shape } from '@samsa/base/json-shape'
import type { apis } from '@samsa/proto/kafka/apis'
import { type Decoded, type Encodable } from '@samsa/proto/wire/message'
import type { Operation } from '../../../access/authorization/acl.ts'
import type { ApiCaller } from '../../../network/http-api.ts'
import type { Change } from '../audit/change.ts'

export const carrierApis = ['describeCluster', 'alterReplicaLogDirs'] as const
type CarrierApi = (typeof carrierApis)[number]

type RequestOf<Api extends CarrierApi> = Decoded<(typeof apis)[Api]['request']>
type ResponseOf<Api extends CarrierApi> = Encodable<(typeof apis)[Api]['response']>

export interface ErrorFields {
  readonly errorCode: number
  readonly errorMessage: string
}

/** The dispatcher adds the outcome. */
export type AuditedChange = Omit<Change, 'errorCode'>

interface Row<Service, Request, Response> {
  /** The ACL operation on the cluster that the caller needs; null if `run` checks the rights. */
  right(request: Request): Operation | null
  /** The events of the audit log; empty if it changes nothing, or if `run` records its own. */
  changes(request: Request, service: Service): readonly AuditedChange[]
  /** A BrokerError or a ControllerError becomes the response's error. */
  run(service: Service, request: Request, caller: ApiCaller): Promise<Response>
}

/** The form of all new operations: JSON in the field `samsaOperation` of DescribeCluster. */
export interface NamedOperation<Service, Request = unknown, Response = unknown>
  extends Row<Service, Request, Response> {
  /** `feature.verb`, such as `mirrors.pause`. */
  readonly name: string
  /** The shape of the request's JSON. Without one, the request is null. */
  readonly takes?: Shape<Request>
}

/** An operation that was released with a tagged field of its own, which it keeps. */
export interface FieldOperation<Service, Request = unknown, Response = unknown>
  extends Row<Service, Request, Response> {
  readonly api: CarrierApi
  readonly requestField: string
  readonly responseField: string
  refusal(error: ErrorFields, request: Request): Response
}

export type AdminOperation<Service> = NamedOperation<Service> | FieldOperation<Service>

/** Gives a row the types of its fields. */
export function taggedOperation<
  Api extends CarrierApi,
  RequestField extends keyof RequestOf<Api> & string,
  ResponseField extends keyof ResponseOf<Api> & string,
>(api: Api, requestField: RequestField, responseField: ResponseField) {
  type Request = NonNullable<RequestOf<Api>[RequestField]>
  type Response = NonNullable<ResponseOf<Api>[ResponseField]>
  type Own<Service> = Omit<FieldOperation<Service, Request, Response>, 'api' | `${string}Field`>
  return <Service>(row: Own<Service>) => ({ api, requestField, responseField, ...row })
}
