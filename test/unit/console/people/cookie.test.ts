// The cookie of a session.

import { Cookie, type CookieScope } from '@samsa/console/people/cookie'
import { expect, it } from 'vitest'

const cookieOf = (scope: Partial<CookieScope> = {}) =>
  Cookie.ofSession({ isSecure: false, pathPrefix: '', cluster: null, ...scope })
const sent = (cookie: Cookie, value: string) => cookie.header(value).split(';')[0]

it('the session cookie is HttpOnly and SameSite=Strict, and is found among others', () => {
  const cookie = cookieOf()
  expect(cookie.header('s3cret')).toBe('samsa-console=s3cret; Path=/; HttpOnly; SameSite=Strict')
  expect(cookie.valueIn(`a=b; ${sent(cookie, 's3cret')}; c=d`)).toBe('s3cret')
  expect(cookie.valueIn('a=b')).toBeUndefined()
  expect(cookie.valueIn(undefined)).toBeUndefined()
})

it('over https it is Secure with a __Host- prefix, and a cookie without that is ignored', () => {
  const cookie = cookieOf({ isSecure: true })
  expect(cookie.header('s3cret')).toMatch(/^__Host-.*; Secure/)
  const planted = sent(cookieOf(), 'theirs')
  expect(cookie.valueIn(`${planted}; ${sent(cookie, 's3cret')}`)).toBe('s3cret')
  expect(cookie.valueIn(planted)).toBeUndefined()
})

it('under a path it has that path, and the prefix that browsers accept with a path', () => {
  expect(cookieOf({ isSecure: true, pathPrefix: '/samsa' }).header('s')).toBe(
    '__Secure-samsa-console=s; Path=/samsa; HttpOnly; SameSite=Strict; Secure',
  )
})

it('each cluster has its own', () => {
  const [east, west] = [cookieOf({ cluster: 'east' }), cookieOf({ cluster: 'west' })]
  expect(west.valueIn(sent(east, 's3cret'))).toBeUndefined()
})

it('ends with the session', () => expect(cookieOf().header('')).toContain('Max-Age=0'))
