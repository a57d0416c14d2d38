// The routes of the Iceberg catalog, its rights and its tokens, over a source without a bucket.

import { createHmac } from 'node:crypto'
import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import { PasswordLogIn } from '@samsa/broker/access/security/password/log-in'
import { catalogServer } from '@samsa/broker/features/tables/catalog-server'
import type { CatalogSource } from '@samsa/broker/features/tables/types'
import { expect, it, onTestFinished } from 'vitest'
import { restAt } from '../../../../support/rest.ts'

const metadata = '{"current-snapshot-id":9007199254740993}'
const source: CatalogSource = {
  namespace: () => 'shop',
  list: (part) => (part === 'rows' ? ['orders', 'secrets', 'away'] : ['orders']),
  async load(topic, part) {
    if (topic === 'away') throw new Error('the store is down')
    if (!source.list(part).includes(topic)) return null
    return { metadataLocation: `s3://b/${part}.json`, metadata, config: { 's3.region': 'eu' } }
  },
}

/** The user ann may do everything but read `secrets`; bob may only describe `orders`. */
function allows({ principal }: { principal: string }, operation: string, _: string, name: string) {
  if (principal === 'User:bob') return operation === 'DESCRIBE' && name === 'orders'
  return name !== 'secrets'
}

async function start({ isOpen = false, catalogSecret = 'secret' } = {}) {
  const plainUsers = new Map(Object.entries({ ann: 'p:w+', bob: 'pw', guest: 'guest' }))
  const clock = { atMs: 1_000, nowMs: () => clock.atMs }
  const image = { catalogSecret, scramCredentials: new Map(), passwordHashes: new Map() }
  const base = {
    clock,
    metadata: () => image,
    config: () => ({
      listeners: [{ listener: 'CATALOG', host: '127.0.0.1' }],
      listenerSecurity: () => ({ sasl: isOpen ? null : { plainUsers }, sessionMs: {} }),
    }),
    audit: { record() {}, isEnabledFor: () => false },
    timers: { schedule: (_: number, run: () => void) => run() },
  }
  const services = {
    ...base,
    authorizer: () => ({ allows }),
    passwordLogIn: new PasswordLogIn(base as never),
    logIn: { tokenVerifierOf: () => async () => ({ user: 'ann', expiresAtMs: 2_000 }) },
    controller: { createCatalogSecret: async () => ({ error: 'X', message: 'Upgrade first.' }) },
    unread: { open: () => ({ admits: () => true, hold() {}, close() {} }) },
  }
  const catalog = catalogServer(services as never, source)
  const peer = { host: '127.0.0.1', listener: 'CATALOG', certified: 'User:ANONYMOUS' }
  const server = createServer((socket) => {
    onEnd.push(() => socket.destroy())
    catalog.accept(socket, peer as never)
  }).listen(0, '127.0.0.1')
  const onEnd: (() => unknown)[] = [() => server.close(), () => catalog.drain?.()]
  onTestFinished(() => {
    for (const end of onEnd) end()
  })
  await once(server, 'listening')
  const url = () => `http://127.0.0.1:${(server.address() as AddressInfo).port}/v1`
  const as = (authorization?: string) => restAt(url, authorization ? { authorization } : {}).send
  const grant = (form: Record<string, string>, authorization?: string) =>
    as(authorization)('POST /oauth/tokens', String(new URLSearchParams(form)))
  const tokenOf = async (form = annsForm) => `Bearer ${(await grant(form)).json.access_token}`
  const statusWith = async (token: string) => (await as(token)('GET /config')).status
  return { as, grant, tokenOf, statusWith, plainUsers, clock }
}

const [ann, bob] = [`Basic ${btoa('ann:p:w+')}`, `Basic ${btoa('bob:pw')}`]
const annsForm = { grant_type: 'client_credentials', client_id: 'ann', client_secret: 'p:w+' }
const exchange = { grant_type: 'urn:ietf:params:oauth:grant-type:token-exchange' }

it('names its endpoints and its two namespaces', async () => {
  const send = (await start()).as(ann)
  const { endpoints } = (await send('GET /config?warehouse=any')).json
  expect(endpoints).toContain('HEAD /v1/{prefix}/namespaces/{namespace}/tables/{table}')
  expect((await send('GET //namespaces/?parent=')).json).toEqual({
    namespaces: [['shop'], ['shop_errors']],
  })
  expect((await send('GET /namespaces?parent=shop')).json).toEqual({ namespaces: [] })
  expect((await send('GET /namespaces/shop')).json).toEqual({ namespace: ['shop'], properties: {} })
})

it("passes on a table's metadata with all its digits", async () => {
  const { text, json } = await (await start()).as(ann)('GET /namespaces/shop_errors/tables/orders')
  expect(text).toContain(`"metadata":${metadata}`)
  expect(json).toMatchObject({
    'metadata-location': 's3://b/errors.json',
    config: { 's3.region': 'eu' },
  })
})

it.each([
  ['HEAD /namespaces/shop', 204],
  ['HEAD /namespaces/other', 404],
  ['HEAD /namespaces/shop/tables/away', 204],
  ['HEAD /namespaces/shop_errors/tables/away', 404],
  ['HEAD /namespaces/shop/tables/secrets', 403],
  ['POST /namespaces/shop/tables/orders/metrics', 204],
  ['GET /namespaces?parent=other', 404, 'NoSuchNamespaceException'],
  ['GET /namespaces/other/tables/orders', 404, 'NoSuchNamespaceException'],
  ['GET /namespaces/shop/tables/other', 404, 'NoSuchTableException'],
  ['GET /namespaces/shop/tables/away', 503, 'ServiceUnavailableException'],
  ['GET /namespaces/shop/views', 404, 'NotFoundException'],
  ['GET /namespaces/%ff', 400, 'BadRequestException'],
  ['POST /namespaces/shop/tables/orders', 403, 'ForbiddenException'],
  ['POST /transactions/commit', 403, 'ForbiddenException'],
])('responds to %s with %i', async (route, code, type?: string) => {
  const { status, json } = await (await start()).as(ann)(route)
  expect(status).toBe(code)
  expect(json).toEqual(type ? { error: { code, type, message: expect.any(String) } } : null)
})

it('lists what a user may describe, and loads only what the user may read', async () => {
  const send = (await start()).as(bob)
  const { identifiers } = (await send('GET /namespaces/shop/tables')).json
  expect(identifiers).toEqual([{ namespace: ['shop'], name: 'orders' }])
  for (const table of ['orders', 'absent']) {
    const { error } = (await send(`GET /namespaces/shop/tables/${table}`)).json
    expect(error.message).toBe(`User:bob needs an ACL that allows READ on the topic ${table}`)
  }
})

it('refuses a caller without a log-in, and a web page', async () => {
  const { as } = await start()
  expect((await as()('GET /config')).json.error.type).toBe('NotAuthorizedException')
  expect((await as(ann)('GET /config', undefined, { origin: 'http://a.test' })).status).toBe(403)
})

it('gives a token that another broker accepts until the password changes', async () => {
  const [first, second] = [await start(), await start()]
  const byBasic = await first.grant({ grant_type: 'client_credentials' }, ann)
  const token = await first.tokenOf()
  expect(`Bearer ${byBasic.json.access_token}`).toBe(token)
  expect(await second.statusWith(token)).toBe(200)
  expect(await (await start({ catalogSecret: 'other' })).statusWith(token)).toBe(401)
  second.plainUsers.set('ann', 'new')
  expect(await second.statusWith(token)).toBe(401)
})

it("neither gives nor accepts a token without the cluster's secret", async () => {
  const { grant, statusWith } = await start({ catalogSecret: '' })
  const { status, json } = await grant(annsForm)
  expect([status, json.error_description]).toEqual([503, expect.stringContaining('Upgrade first')])
  const claims = `samsa.${btoa('ann')}.9000`
  const signed = JSON.stringify([claims, 'CATALOG', ['p:w+', null, null, null]])
  const signedWith = (secret: string) =>
    `Bearer ${claims}.${createHmac('sha256', secret).update(signed).digest('base64url')}`
  expect(await statusWith(signedWith(''))).toBe(401)
  expect(await (await start()).statusWith(signedWith('secret'))).toBe(200)
})

it('renews a token until it has expired', async () => {
  const { grant, tokenOf, statusWith, clock } = await start()
  const token = await tokenOf()
  clock.atMs += 3_000_000
  const renewed = `Bearer ${(await grant(exchange, token)).json.access_token}`
  clock.atMs += 600_000
  expect([await statusWith(token), await statusWith(renewed)]).toEqual([401, 200])
  expect((await grant(exchange, token)).status).toBe(401)
})

it('refuses a token whose user or expiry was changed, and one of guest', async () => {
  const { tokenOf, statusWith, plainUsers } = await start()
  plainUsers.set('bob', 'p:w+')
  const token = await tokenOf()
  const ofGuest = await tokenOf({ ...annsForm, client_id: 'guest', client_secret: 'guest' })
  const changed = [token.replace(btoa('ann'), btoa('bob')), token.replace(/\.(\d+)\./, '.9$1.')]
  for (const one of [...changed, ofGuest, 'Bearer samsa.']) expect(await statusWith(one)).toBe(401)
})

it("gives no token for a wrong password, another grant, or a provider's token", async () => {
  const { grant, statusWith } = await start()
  expect((await grant({ ...annsForm, client_secret: 'x' })).json.error).toBe('invalid_client')
  expect((await grant({ grant_type: 'password' }, ann)).json.error).toBe('unsupported_grant_type')
  expect(await statusWith('Bearer of-a-provider')).toBe(200)
  expect((await grant(exchange, 'Bearer of-a-provider')).json.error).toBe('invalid_client')
})

it('lets a client that is set up for OAuth2 use a listener without log-ins', async () => {
  const [open, secured] = [await start({ isOpen: true }), await start()]
  const token = await open.tokenOf({ ...annsForm, client_secret: 'anything' })
  expect([await open.statusWith(token), await secured.statusWith(token)]).toEqual([200, 401])
})
