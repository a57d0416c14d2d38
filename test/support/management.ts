// A client of the management API. It uses node:http, because fetch cannot set Host or Sec-Fetch-*.

import { once } from 'node:events'
import { request } from 'node:http'
import { text } from 'node:stream/consumers'

/** The function takes 'PUT queues/%2F/q', and JSON or the bytes of the body. */
export function managementAt(port: () => number, auth = 'guest:guest') {
  return async (route: string, body?: object, headers: Record<string, string> = {}) => {
    const [method, path] = route.split(' ')
    const sent = request({
      host: '127.0.0.1',
      port: port(),
      method,
      path: `/api/${path}`,
      auth,
      headers,
      agent: false,
    })
    sent.end(Buffer.isBuffer(body) ? body : JSON.stringify(body))
    const [response] = await once(sent, 'response')
    const json = JSON.parse((await text(response)) || 'null')
    return { status: response.statusCode, json, location: response.headers.location }
  }
}

export function publication(routingKey: string, payload: string, properties = {}) {
  return { routing_key: routingKey, payload, payload_encoding: 'string', properties }
}

export function getting(ackmode: string, count = 10) {
  return { ackmode, count, encoding: 'auto' }
}
