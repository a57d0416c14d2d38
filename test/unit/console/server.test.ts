// Requests from browsers and other clients, without a real port: one that the page would not send
// gets a response and is not treated as a console bug.

import { IncomingMessage, ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import { Writable } from 'node:stream'
import {
  concurrentReadsMax,
  concurrentUserRequestsMax,
  questionsWaitingMax,
  stalledResponseMs,
} from '@samsa/console/limits'
import { Console } from '@samsa/console/server'
import { Cluster } from '@samsa/kafka-client/cluster'
import { noSecurity } from '@samsa/kafka-client/security'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { fakeTopic } from '../../support/fake-cluster.ts'

const onError = vi.fn()
let open: Console

const consoleOf = () =>
  new Console({
    bootstrap: [],
    requestTimeoutMs: 50,
    signal: new AbortController().signal,
    security: noSecurity,
    mechanism: 'PLAIN',
    isReadOnly: false,
    registry: null,
    names: new Set(),
    isSecure: false,
    onError,
    onAudit: vi.fn(),
  })

beforeEach(() => {
  vi.spyOn(Cluster.prototype, 'refresh').mockResolvedValue([])
  open = consoleOf()
})
afterEach(() => {
  open.close()
  vi.restoreAllMocks()
  vi.useRealTimers()
})

interface Given {
  readonly url: string
  readonly cookie?: string | undefined
  readonly body?: object
  /** Where the response goes; by default a browser that takes it at once. */
  readonly browser?: Writable
}

async function call({ url, cookie, body, browser }: Given): Promise<ServerResponse> {
  const socket = Object.assign(browser ?? new Writable({ write: (_, __, done) => done() }), {
    setTimeout: vi.fn(),
  }) as unknown as Socket
  const request = new IncomingMessage(socket)
  const method = body === undefined ? 'GET' : 'POST'
  const headers = { host: 'localhost', 'content-type': 'application/json' }
  Object.assign(request, { method, url, headers: { ...headers, ...(cookie && { cookie }) } })
  request.push(JSON.stringify(body ?? {}))
  request.push(null)
  const response = new ServerResponse(request)
  response.assignSocket(socket)
  await open.handle(request, response)
  return response
}

async function logIn(cookie?: string, user = 'a'): Promise<string> {
  const response = await call({ url: '/api/session', cookie, body: { user, password: 'b' } })
  return String(response.getHeader('set-cookie')).split(';')[0] ?? ''
}

const mayAsk = async (cookie: string) => {
  return (await call({ url: '/api/history?series=x', cookie })).statusCode !== 401
}

it.each(['//', 'http://[', '//x:y/'])("the URL '%s' gets 400 and logs no error", async (url) => {
  expect((await call({ url })).statusCode).toBe(400)
  expect(onError).not.toHaveBeenCalled()
})

it('a log-in ends the session that the browser had before', async () => {
  const first = await logIn()
  expect(await mayAsk(first)).toBe(true)
  const second = await logIn(first)
  expect(await mayAsk(second)).toBe(true)
  expect(await mayAsk(first)).toBe(false)
})

it('a session that floods the console gets 429 and does not block another', async () => {
  const [busy, other] = [await logIn(), await logIn()]
  const held = Promise.withResolvers<never[]>()
  const list = vi.spyOn(Cluster.prototype, 'listTopics').mockReturnValue(held.promise)
  const served = concurrentUserRequestsMax + questionsWaitingMax
  const asked = Array.from({ length: served + 2 }, async () => {
    return (await call({ url: '/api/topics', cookie: busy })).statusCode
  })
  expect(await Promise.race(asked)).toBe(429)
  expect(list).toHaveBeenCalledTimes(concurrentUserRequestsMax)
  expect(await mayAsk(other)).toBe(true)
  held.resolve([])
  const answered = (await Promise.all(asked)).filter((status) => status === 200)
  expect(answered).toHaveLength(served)
})

it('unread responses count as open requests until the browser disconnects', async () => {
  const cookie = await logIn()
  const list = vi.spyOn(Cluster.prototype, 'listTopics').mockResolvedValue([])
  const browsers = Array.from({ length: concurrentUserRequestsMax + 1 }, () => {
    return new Writable({ write: () => undefined })
  })
  const asked = browsers.map((browser) => call({ url: '/api/topics', cookie, browser }))
  await new Promise(setImmediate)
  expect(list).toHaveBeenCalledTimes(concurrentUserRequestsMax)
  expect(browsers[0]).toHaveProperty('setTimeout.mock.calls', [[stalledResponseMs]])
  for (const browser of browsers) browser.destroy()
  await Promise.all(asked)
  expect(await mayAsk(cookie)).toBe(true)
})

it("one user's slow reads do not block the reads of another user", async () => {
  const slow = [await logIn(), await logIn()]
  const other = await logIn(undefined, 'b')
  const held = Promise.withResolvers<void>()
  vi.spyOn(Cluster.prototype, 'leaderOf').mockResolvedValue(1)
  vi.spyOn(Cluster.prototype, 'toBroker').mockResolvedValue({
    response: { errorCode: 0, responses: [] },
  } as never)
  vi.spyOn(Cluster.prototype, 'toAny').mockResolvedValue({
    response: { samsaOperation: null },
  } as never)
  const topic = vi.spyOn(Cluster.prototype, 'topic').mockImplementation(async (name) => {
    if (name === 'slow') await held.promise
    return fakeTopic(name)
  })
  const read = (name: string, cookie: string) => {
    return call({ url: `/api/topics/${name}/record?partition=0&offset=0`, cookie })
  }
  const asked = slow.flatMap((cookie) =>
    Array.from({ length: concurrentReadsMax }, () => read('slow', cookie)),
  )
  asked.push(read('orders', other))
  await new Promise(setImmediate)
  expect(topic).toHaveBeenCalledWith('orders')
  held.resolve()
  for (const { statusCode } of await Promise.all(asked)) expect(statusCode).toBe(404)
})

it('an idle session closes its connections without any further request', async () => {
  vi.useFakeTimers()
  open.close()
  const closed = vi.spyOn(Cluster.prototype, 'close')
  open = consoleOf()
  await logIn()
  vi.advanceTimersByTime(29 * 60_000)
  expect(closed).not.toHaveBeenCalled()
  vi.advanceTimersByTime(3 * 60_000)
  expect(closed).toHaveBeenCalledOnce()
})
