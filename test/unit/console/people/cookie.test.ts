// The cookie of a session.

import { cookieOf, secretIn } from '@samsa/console/people/cookie'
import { expect, it } from 'vitest'

it('the session cookie is HttpOnly and SameSite=Strict, and is found among others', () => {
  const cookie = cookieOf('s3cret', false)
  expect(cookie).toMatch(/HttpOnly; SameSite=Strict/)
  expect(secretIn(`a=b; ${cookie.split(';')[0]}; c=d`, false)).toBe('s3cret')
  expect(secretIn('a=b', false)).toBeUndefined()
  expect(secretIn(undefined, false)).toBeUndefined()
})

it('the session cookie is Secure with a __Host- prefix over https', () => {
  const cookie = cookieOf('s3cret', true)
  expect(cookie).toMatch(/^__Host-.*; Secure/)
  expect(secretIn(cookie.split(';')[0], true)).toBe('s3cret')
})

it('over https, a cookie without the __Host- prefix is ignored', () => {
  const [planted] = cookieOf('theirs', false).split(';')
  const [own] = cookieOf('s3cret', true).split(';')
  expect(secretIn(`${planted}; ${own}`, true)).toBe('s3cret')
  expect(secretIn(planted, true)).toBeUndefined()
})

it('ends with the session', () => expect(cookieOf('', false)).toContain('Max-Age=0'))
