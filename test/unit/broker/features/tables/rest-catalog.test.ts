// The client of an outside catalog, against scripted responses.
// test/conformance/tables has a real one.

import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { RestCatalog } from '@samsa/broker/features/tables/writer/rest-catalog'
import type { Table } from '@samsa/controller/tables/fields'
import { expect, it, onTestFinished } from 'vitest'

type Scripted = readonly [status: number, body: object]

/** `requests` has the path and the token of each. */
async function catalogWith(...responses: Scripted[]) {
  const requests: string[] = []
  const server = createServer(({ url, headers }, response) => {
    const [status, body] = responses.shift() ?? [500, {}]
    requests.push(`${url} ${headers.authorization ?? 'without a token'}`)
    response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close().closeAllConnections())
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const client = { id: 'samsa', secret: 'secret', scope: 'catalog', tokenUrl: `${url}/tokens` }
  const rest = new RestCatalog({ url, client, warehouse: 'w', caFile: null })
  return { requests, catalog: rest.of({ id: 'id', namespace: 'n', name: 't' } as Table) }
}

it('uses the prefix of the catalog, and gets a new token when its own has expired', async () => {
  const { catalog, requests } = await catalogWith(
    [200, { access_token: 'first' }],
    [200, { overrides: { prefix: 'p' } }],
    [401, {}],
    [200, { access_token: 'second' }],
    [404, {}],
  )
  expect(await catalog.load('errors')).toBeNull()
  expect(requests).toEqual([
    '/tokens without a token',
    '/v1/config?warehouse=w Bearer first',
    '/v1/p/namespaces/n_errors/tables/t Bearer first',
    '/tokens without a token',
    '/v1/p/namespaces/n_errors/tables/t Bearer second',
  ])
})

it('passes on why it gets no token, and names the configs', async () => {
  const refusal = { error: 'invalid_client', error_description: 'The secret has expired' }
  const { catalog } = await catalogWith([401, refusal])
  await expect(catalog.load('rows')).rejects.toThrow(
    'invalid_client: The secret has expired (status 401); check samsa.table.catalog.client.id',
  )
})

it('does not blame the secret while the server of tokens is down', async () => {
  const { catalog } = await catalogWith([503, {}])
  await expect(catalog.load('rows')).rejects.toThrow(/gives no token: status 503$/)
})
