// Takes the request of a sender that knows nothing of this API, such as GitHub or Stripe: its body
// as it came, and its headers and parameters under names that mean nothing to the brokers.

import { anyObject } from '@samsa/base/json-shape'
import type { RecordHeader } from '@samsa/proto/record/record-cursor'
import type { Call } from '../http/call.ts'
import type { Route } from '../http/route.ts'
import { admitWrite, bodyToWrite } from './produce.ts'
import { json, named } from './shapes.ts'
import { idempotencyKey, storeOne } from './write.ts'

const credentials = /authorization|cookie|token|secret|passw(or)?d|(api|access).?key|jwt|oidc/i
/** These describe the transfer, and not the event (RFC 9110, 7.6.1). */
const ofTransfer =
  /^(connection|keep-alive|te|trailer|upgrade|expect|proxy-.*|.*-encoding|content-length)$/
/** Consumers know these by their own names. */
const unchanged = ['content-type', 'traceparent', 'tracestate']

export const webhookRoutes: readonly Route[] = (['topic', 'queue'] as const).flatMap((kind) => {
  const common = { path: `/${kind}s/{${kind}}/webhook`, takesAnyQuery: true } as const
  return [
    {
      ...common,
      name: `${kind}Webhook`,
      method: 'POST',
      summary: "Stores a webhook's request, with its headers and parameters, without credentials.",
      parameters: [idempotencyKey],
      takes: { '*/*': { type: 'string', format: 'binary' } },
      returns: json(named('Stored')),
      handle: store,
    },
    {
      ...common,
      name: `${kind}WebhookConsent`,
      method: 'OPTIONS',
      summary: "Agrees to a CloudEvents sender's request for validation.",
      returns: json(anyObject),
      handle: consent,
    },
  ]
})

async function store(call: Call) {
  const name = await admitWrite(call)
  const value = await bodyToWrite(call)
  const { headersDistinct, url = '' } = call.exchange.request
  const given = Object.entries(headersDistinct).flatMap(([header, texts = []]) =>
    credentials.test(header) || ofTransfer.test(header)
      ? []
      : texts.map((t) => headerOf(header, t)),
  )
  const parameters = [...new URLSearchParams(/\?.*/s.exec(url)?.[0])]
    .filter(([parameter]) => !credentials.test(parameter))
    .map(([parameter, text]) => ({ key: `query.${parameter}`, value: Buffer.from(text) }))
  const key = given.find((one) => one.key === 'ce_partitionkey')?.value ?? null
  return storeOne(call, name, { key, value, headers: [...given, ...parameters] })
}

/** Node reads the bytes of a header as Latin-1. */
function headerOf(name: string, text: string): RecordHeader {
  if (!name.startsWith('ce-')) {
    const key = unchanged.includes(name) ? name : `http.${name}`
    return { key, value: Buffer.from(text, 'latin1') }
  }
  // From CloudEvents' binding for HTTP to that for Kafka.
  const bytes = text.replace(/%([\da-f]{2})/gi, (_, hex) => String.fromCharCode(Number(`0x${hex}`)))
  return { key: `ce_${name.slice('ce-'.length)}`, value: Buffer.from(bytes, 'latin1') }
}

/** CloudEvents' "HTTP 1.1 Web Hooks for Event Delivery", 4: Azure's Event Grid asks first. */
function consent(call: Call) {
  call.topicName('WRITE')
  const { request, response } = call.exchange
  const origin = request.headers['webhook-request-origin']
  response.setHeader('Allow', 'POST, OPTIONS')
  if (origin !== undefined) {
    response.setHeader('WebHook-Allowed-Origin', origin).setHeader('WebHook-Allowed-Rate', '*')
  }
  return { json: {} }
}
