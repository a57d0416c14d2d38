// OAUTHBEARER's single message, and the response to a rejected token.

import {
  BearerExchange,
  TokenError,
  type TokenVerifier,
} from '@samsa/broker/access/security/sasl/oauth/bearer'
import { describe, expect, it } from 'vitest'

const nowMs = 1_000_000
const verify: TokenVerifier = async (token) => {
  if (token !== 'good.to.ken') throw new TokenError('not a good one')
  return { user: 'al,ice', expiresAtMs: nowMs + 5_000 }
}

const exchange = (at = nowMs) => new BearerExchange(verify, () => at)
const say = (text: string, one = exchange()) => one.step(Buffer.from(text))

describe('BearerExchange', () => {
  it.each([
    'n,,\x01auth=Bearer good.to.ken\x01\x01',
    'n,,\x01auth=bearer   good.to.ken \x01traceId=1 2\x01\x01',
    'n,a=al=2Cice,\x01host=x\x01auth=Bearer good.to.ken\x01\x01',
  ])('authenticates for the lifetime of the token: %j', async (message) => {
    expect(await say(message)).toMatchObject({ type: 'done', user: 'al,ice', lifetimeMs: 5_000 })
  })

  it('gives a lifetime of 0 to a token that is valid only by clock skew', async () => {
    const message = 'n,,\x01auth=Bearer good.to.ken\x01\x01'
    expect(await say(message, exchange(nowMs + 9_000))).toMatchObject({ lifetimeMs: 0 })
  })

  it('answers a bad token with an error status, and fails on the next message', async () => {
    const one = exchange()
    const step = await say('n,,\x01auth=Bearer bad.to.ken\x01\x01', one)
    expect(step).toMatchObject({ type: 'refused', reason: 'not a good one' })
    expect(step.reply.toString()).toBe('{"status":"invalid_token"}')
    await expect(say('\x01', one)).rejects.toThrow('{"status":"invalid_token"}')
    await expect(say('n,,\x01auth=Bearer good.to.ken\x01\x01', one)).rejects.toThrow('Invalid')
  })

  it("refuses an authorization id that differs from the token's user", async () => {
    await expect(say('n,a=bob,\x01auth=Bearer good.to.ken\x01\x01')).rejects.toThrow('different')
  })

  it.each([
    '',
    '\x01',
    'good.to.ken',
    'n,,auth=Bearer good.to.ken',
    'n,,\x01auth=Bearer good.to.ken\x01',
    'y,,\x01auth=Bearer good.to.ken\x01\x01',
    'n,,\x01auth=Basic good.to.ken\x01\x01',
    'n,,\x01auth=Bearer good.to.ken\x01auth=Bearer good.to.ken\x01\x01',
    'n,,\x01auth=Bearer a b\x01\x01',
    'n,,\x01other=1\x01\x01',
    `n,,\x01auth=Bearer ${'x'.repeat(70_000)}\x01\x01`,
  ])('refuses the malformed message %j', async (message) => {
    await expect(say(message)).rejects.toThrow('Invalid OAUTHBEARER message')
  })
})
