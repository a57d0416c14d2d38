// A request of the console to another service: an identity provider or Kafka Connect. Its time and
// the size of its response are bounded, and a redirect is not followed.

import { callHttp } from '@samsa/base/http-client'
import { HttpError } from './errors.ts'

/** `service` names it in errors: 'Kafka Connect'. */
export async function callService(service: string, ...[url, request]: Parameters<typeof callHttp>) {
  try {
    const { status, headers, body } = await callHttp(url, request)
    return { status, headers, text: body.toString() }
  } catch (error) {
    const { message } = error as Error
    throw new HttpError(503, `${service} at ${url.host} cannot be reached: ${message}`)
  }
}
