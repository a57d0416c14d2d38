// Requests from browsers and other clients, without a real port: one that the page would not send
// gets a response and is not treated as a console bug.

import { IncomingMessage, ServerResponse } from 'node:http'
import { Socket } from 'node:net'
import { questionsAtOnce, questionsWaitingMax } from '@samsa/console/limits'
import { Console } from '@samsa/console/server'
import { Cluster } from '@samsa/kafka-client/cluster'
import { noSecurity } from '@samsa/kafka-client/security'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'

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
}

async function ask({ url, cookie, body }: Given): Promise<ServerResponse> {
  const request = new IncomingMessage(new Socket())
  const method = body === undefined ? 'GET' : 'POST'
  const headers = { host: 'localhost', 'content-type': 'application/json' }
  Object.assign(request, { method, url, headers: { ...headers, ...(cookie && { cookie }) } })
  request.push(JSON.stringify(body ?? {}))
  request.push(null)
  const response = new ServerResponse(request)
  await open.handle(request, response)
  return response
}

async function logIn(cookie?: string): Promise<string> {
  const response = await ask({ url: '/api/session', cookie, body: { user: 'a', password: 'b' } })
  return String(response.getHeader('set-cookie')).split(';')[0] ?? ''
}

const mayAsk = async (cookie: string) => {
  return (await ask({ url: '/api/history?series=x', cookie })).statusCode !== 401
}

it.each(['//', 'http://[', '//x:y/'])("'%s' is no address, and no bug in the log", async (url) => {
  expect((await ask({ url })).statusCode).toBe(400)
  expect(onError).not.toHaveBeenCalled()
})

it('a log-in ends the session that the browser had before', async () => {
  const first = await logIn()
  expect(await mayAsk(first)).toBe(true)
  const second = await logIn(first)
  expect(await mayAsk(second)).toBe(true)
  expect(await mayAsk(first)).toBe(false)
})

it('one person who asks without end takes no place of the others', async () => {
  const [busy, other] = [await logIn(), await logIn()]
  const held = Promise.withResolvers<never[]>()
  const list = vi.spyOn(Cluster.prototype, 'listTopics').mockReturnValue(held.promise)
  const served = questionsAtOnce + questionsWaitingMax
  const asked = Array.from({ length: served + 2 }, async () => {
    return (await ask({ url: '/api/topics', cookie: busy })).statusCode
  })
  expect(await Promise.race(asked)).toBe(429)
  expect(list).toHaveBeenCalledTimes(questionsAtOnce)
  expect(await mayAsk(other)).toBe(true)
  held.resolve([])
  const answered = (await Promise.all(asked)).filter((status) => status === 200)
  expect(answered).toHaveLength(served)
})

it('a session that is not used ends with its connections, though nobody asks', async () => {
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
