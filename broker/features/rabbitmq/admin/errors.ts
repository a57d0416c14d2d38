// The errors of the management API, with RabbitMQ's statuses and JSON.

import { ControllerError } from '@samsa/controller/errors'
import { DecodeError } from '@samsa/proto/wire/errors'
import { type ApiResponse, HttpError } from '../../../network/http-api.ts'
import { BrokerError } from '../../../runtime/errors.ts'
import { MessagingError } from '../errors.ts'

const names = {
  400: 'bad_request',
  401: 'not_authorised',
  403: 'forbidden',
  404: 'Object Not Found',
  405: 'method_not_allowed',
  412: 'precondition_failed',
  413: 'payload_too_large',
  429: 'too_many_requests',
  500: 'internal_server_error',
  503: 'service_unavailable',
} as const

export class ApiError extends Error {
  override readonly name = 'ApiError'
  readonly status: keyof typeof names

  constructor(status: keyof typeof names, reason: string) {
    super(reason)
    this.status = status
  }

  get response(): ApiResponse {
    const { status, message: reason } = this
    return { status, body: Buffer.from(JSON.stringify({ error: names[status], reason })) }
  }
}

/** Null for a bug. */
export function apiErrorOf(error: unknown): ApiError | null {
  if (error instanceof ApiError) return error
  if (error instanceof HttpError) return new ApiError(error.status, error.message)
  if (error instanceof DecodeError) return new ApiError(400, error.message)
  if (error instanceof BrokerError || error instanceof ControllerError) {
    return new ApiError(503, error.message)
  }
  if (!(error instanceof MessagingError)) return null
  const { reply, reason } = error
  if (reply === 'ACCESS_REFUSED') return new ApiError(401, reason)
  if (reply === 'NOT_FOUND') return new ApiError(404, reason)
  const mayPass = ['INTERNAL_ERROR', 'RESOURCE_ERROR', 'CONNECTION_FORCED'].includes(reply)
  return new ApiError(mayPass ? 503 : 400, reason)
}

export function found<T>(value: T | undefined, what: string): T {
  if (value === undefined) throw new ApiError(404, `no ${what}`)
  return value
}

/** For a part of a response that is left out if a broker does not tell it. */
export function unlessUnknown(error: unknown): undefined {
  if (apiErrorOf(error) === null) throw error
  return undefined
}
