// When the access token of a session is refreshed, and when the session ends.

import { type IssuedTokens, type Refresh, SessionTokens } from '@samsa/console/sign-on/tokens'
import { expect, it, vi } from 'vitest'

const issued = (accessToken: string, issuedAtMs: number, refreshToken?: string): IssuedTokens => ({
  accessToken,
  refreshToken,
  issuedAtMs,
  lifetimeMs: 100,
})

it('refreshes once for concurrent requests, with the latest refresh token', async () => {
  const refresh = vi
    .fn<Refresh>()
    .mockResolvedValueOnce(issued('b', 80, 'second'))
    .mockResolvedValueOnce(issued('c', 160))
    .mockResolvedValueOnce(issued('d', 240))
  const tokens = new SessionTokens(issued('a', 0, 'first'), refresh, vi.fn())
  expect(await tokens.accessToken(74)).toBe('a')
  expect(await Promise.all([tokens.accessToken(80), tokens.accessToken(80)])).toEqual(['b', 'b'])
  expect(await tokens.accessToken(160)).toBe('c')
  expect(await tokens.accessToken(240)).toBe('d')
  expect(refresh.mock.calls).toEqual([['first'], ['second'], ['second']])
})

it('ends for good when a refresh fails', async () => {
  const refresh = vi.fn<Refresh>().mockRejectedValue(new Error('invalid_grant'))
  const onFailure = vi.fn()
  const tokens = new SessionTokens(issued('a', 0, 'first'), refresh, onFailure)
  for (const nowMs of [80, 0]) {
    await expect(tokens.accessToken(nowMs)).rejects.toMatchObject({ status: 401 })
  }
  expect(onFailure).toHaveBeenCalledOnce()
})

it('without a refresh token ends when the access token expires', async () => {
  const tokens = new SessionTokens(issued('a', 0), vi.fn(), vi.fn())
  expect(await tokens.accessToken(99)).toBe('a')
  await expect(tokens.accessToken(100)).rejects.toMatchObject({ status: 401 })
})
