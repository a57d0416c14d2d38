// The console answers only its own pages, under its configured host names.

import { type GuardedRequest, hostNameOf, refusalOf } from '@samsa/console/http/guard'
import { describe, expect, it } from 'vitest'

const own: GuardedRequest = {
  method: 'GET',
  host: '127.0.0.1:14092',
  origin: undefined,
  site: 'same-origin',
  contentType: undefined,
  isOpening: false,
}
const change = {
  ...own,
  method: 'POST',
  origin: 'http://127.0.0.1:14092',
  contentType: 'application/json',
}
const names = new Set(['console.example.com'])
const statusOf = (request: Partial<GuardedRequest>) =>
  refusalOf({ ...own, ...request }, names)?.status

describe('the Host header', () => {
  it.each(['127.0.0.1:14092', 'localhost:14092', '[::1]:14092', '10.1.2.3', 'console.example.com'])(
    'may be %s',
    (host) => expect(statusOf({ host })).toBeUndefined(),
  )

  it.each([
    'evil.example',
    'localhost.evil.example',
    '127.0.0.1.evil.example',
    '',
    'a/b',
    'x@127.0.0.1',
  ])("may not be '%s': a page could have rebound it to this machine", (host) =>
    expect(statusOf({ host })).toBe(421),
  )

  it('may not be left out', () => expect(statusOf({ host: undefined })).toBe(421))

  it('is read without its port', () => {
    expect(hostNameOf('[::1]:80')).toBe('::1')
    expect(hostNameOf('Console.Example.COM:443')).toBe('console.example.com')
  })
})

describe('requests from other origins', () => {
  it('are refused by Sec-Fetch-Site, even if same-site', () => {
    expect(statusOf({ site: 'cross-site' })).toBe(403)
    expect(statusOf({ site: 'same-site' })).toBe(403)
    expect(statusOf({ ...change, site: 'none' })).toBe(403)
  })

  it('are refused by Origin if an older browser sends no Sec-Fetch-Site', () => {
    const site = undefined
    expect(statusOf({ ...change, site, origin: 'https://evil.example' })).toBe(403)
    expect(statusOf({ ...change, site, origin: 'null' })).toBe(403)
    expect(statusOf({ ...change, site, origin: 'http://127.0.0.1:8080' })).toBe(403)
  })

  it('may navigate to a page, which they cannot read', () => {
    expect(statusOf({ site: 'cross-site', isOpening: true })).toBeUndefined()
  })
})

describe('changes', () => {
  it("are accepted from the console's own pages, also through a TLS proxy", () => {
    expect(statusOf(change)).toBeUndefined()
    const host = 'console.example.com'
    expect(statusOf({ ...change, host, origin: `https://${host}` })).toBeUndefined()
  })

  it.each(['text/plain', 'application/x-www-form-urlencoded', undefined])(
    'are refused as %s, which forms can send',
    (contentType) => expect(statusOf({ ...change, contentType })).toBe(415),
  )
})
