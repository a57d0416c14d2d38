// Makes the OpenAPI document from the table of routes. Pure.

import { components, named, partition } from '../routes/shapes.ts'
import { type Contents, type Route } from './route.ts'

export const openApiPath = '/openapi.json'

const topicName = { type: 'string', pattern: '^[a-zA-Z0-9._-]{1,249}$' }
const inPaths: Readonly<Record<string, object>> = {
  id: { description: 'The id of a job.', schema: { type: 'string', minLength: 1 } },
  topic: { description: 'The name of the topic.', schema: topicName, example: 'orders' },
  queue: { description: "The name of the queue's topic.", schema: topicName, example: 'mails' },
  partition: { description: 'The number of the partition.', schema: partition },
  cluster: { description: 'Any text: a listener serves one cluster.', schema: { type: 'string' } },
}

const refusals = {
  400: 'The URL, a header or the body does not fit this document.',
  401: 'The log-in is missing or has failed.',
  403: "An ACL is missing, or the page's origin is not allowed.",
  404: 'The topic, partition or schema does not exist.',
  408: 'The request has come too slowly.',
  409: 'The request does not fit the state of the topic, group, lock or cursor.',
  413: 'The body or a record is too large.',
  415: 'The media type or the encoding is not supported.',
  422: 'A value has the right type, and is wrong for another reason.',
  429: 'A quota is used up, or the queue is full. Try again later.',
  431: 'The URL and the headers are too long.',
  503: 'The cluster cannot serve the request now. A write may have been stored. Try again.',
}

const contentOf = (contents: Contents) =>
  Object.fromEntries(Object.entries(contents).map(([type, schema]) => [type, { schema }]))

export function openApiText(routes: readonly Route[], version: string): string {
  const byPath = [...Map.groupBy(routes, ({ path }) => path)].map(([path, own]) => [
    path,
    Object.fromEntries(own.map((route) => [route.method.toLowerCase(), operationOf(route)])),
  ])
  const content = contentOf({ 'application/json': named('Error') })
  const responses = Object.entries(refusals).map(([status, description]) => [
    status,
    { description, content },
  ])
  return JSON.stringify({
    openapi: '3.1.0',
    info: { title: 'Samsa HTTP API', version, license: { name: 'Apache-2.0' } },
    // The listener's security protocol says whether callers must log in.
    security: [{}, { basic: [] }, { bearer: [] }],
    paths: Object.fromEntries(byPath),
    components: {
      schemas: components,
      responses: Object.fromEntries(responses),
      securitySchemes: {
        basic: { type: 'http', scheme: 'basic' },
        bearer: { type: 'http', scheme: 'bearer', bearerFormat: 'JWT' },
      },
    },
  })
}

function operationOf({
  name,
  path,
  summary,
  parameters = [],
  takes,
  returns,
  status = 200,
}: Route) {
  const names = Array.from(path.matchAll(/\{(\w+)\}/g), ([, part = '']) => {
    return { name: part, in: 'path', required: true, ...inPaths[part] }
  })
  const refused = Object.keys(refusals).map((one) => [
    one,
    { $ref: `#/components/responses/${one}` },
  ])
  return {
    operationId: name,
    summary,
    parameters: [...names, ...parameters],
    ...(takes && { requestBody: { required: true, content: contentOf(takes) } }),
    responses: {
      [status]: { description: 'Done.', content: contentOf(returns) },
      ...Object.fromEntries(refused),
    },
  }
}
