// Delegation tokens on real sockets: created, used with SCRAM, renewed, described, expired, and
// removed by the controller.

import { pbkdf2Sync } from 'node:crypto'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { KafkaClient } from '../../../../support/kafka-client.ts'
import { startTestNode, type TestNode } from '../../../../support/node.ts'
import { logInByScram } from '../../../../support/scram-client.ts'

let node: TestNode

beforeAll(async () => {
  node = await startTestNode([
    'listeners=PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0',
    'sasl.enabled.mechanisms=SCRAM-SHA-256',
    'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users=User:ANONYMOUS;User:root',
    'delegation.token.secret.key=a secret of all nodes',
    'delegation.token.expiry.check.interval.ms=100',
    'connection.failed.authentication.delay.ms=1',
  ])
  const admin = await node.connect()
  const salt = Buffer.from('salt')
  const upsertions = ['ada', 'bob', 'eve', 'root'].map((name) => ({
    name,
    mechanism: 1,
    iterations: 4096,
    salt,
    saltedPassword: pbkdf2Sync(`${name}-password`, salt, 4096, 32, 'sha256'),
  }))
  const made = await admin.send('alterUserScramCredentials', 0, { deletions: [], upsertions })
  expect(made.results.map(({ errorCode }) => errorCode)).toEqual([0, 0, 0, 0])
})

afterAll(() => node?.close())

const open: KafkaClient[] = []
afterAll(() => Promise.all(open.map((client) => client.close())))

async function stranger(): Promise<KafkaClient> {
  const client = await KafkaClient.connect({ port: node.portOf('SASL_PLAINTEXT') })
  open.push(client)
  return client
}

async function as(name: string): Promise<KafkaClient> {
  const client = await stranger()
  expect(await logInByScram(client, { name, password: `${name}-password` })).toMatchObject({
    errorCode: 0,
    sessionLifetimeMs: 0,
  })
  return client
}

const plainRequest = {
  ownerPrincipalType: null,
  ownerPrincipalName: null,
  renewers: [{ principalType: 'User', principalName: 'bob' }],
  maxLifetimeMs: -1,
}

async function tokenOf(client: KafkaClient) {
  const token = await client.send('createDelegationToken', 3, plainRequest)
  expect(token.errorCode).toBe(0)
  return { ...token, hmac: Buffer.from(token.hmac) }
}

async function byToken({ tokenId, hmac }: { tokenId: string; hmac: Buffer }) {
  const client = await stranger()
  const response = await logInByScram(client, {
    name: tokenId,
    password: hmac.toString('base64'),
    isToken: true,
  })
  return { client, response }
}

async function seenBy(client: KafkaClient): Promise<string[]> {
  const { tokens } = await client.send('describeDelegationToken', 3, { owners: null })
  return tokens.map(({ tokenId }) => tokenId)
}

describe('a delegation token', () => {
  it('logs in until it expires, and cannot create or renew tokens', async () => {
    const token = await tokenOf(await as('ada'))
    expect(token).toMatchObject({
      principalName: 'ada',
      tokenRequesterPrincipalName: 'ada',
      expiryTimestampMs: token.issueTimestampMs + 86_400_000,
      maxTimestampMs: token.issueTimestampMs + 604_800_000,
    })
    const { client, response } = await byToken(token)
    expect(response.errorCode).toBe(0)
    expect(response.sessionLifetimeMs).toBeGreaterThan(86_000_000)
    expect(response.sessionLifetimeMs).toBeLessThanOrEqual(86_400_000)
    const refused = { errorCode: errorCodes.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED }
    expect(await client.send('createDelegationToken', 3, plainRequest)).toMatchObject(refused)
    const renewal = { hmac: token.hmac, renewPeriodMs: -1 }
    expect(await client.send('renewDelegationToken', 2, renewal)).toMatchObject(refused)
  })

  it("gives its owner's rights, not those of its requester or a renewer", async () => {
    const root = await as('root')
    const names = ['ada', 'bob']
    // Each user may describe the topic of their own name.
    const creations = names.map((name) => ({
      resourceType: 2,
      resourceName: name,
      resourcePatternType: 3,
      principal: `User:${name}`,
      host: '*',
      operation: 8,
      permissionType: 3,
    }))
    const { results } = await root.send('createAcls', 3, { creations })
    expect(results.map(({ errorCode }) => errorCode)).toEqual([0, 0])
    const forAda = { ...plainRequest, ownerPrincipalType: 'User', ownerPrincipalName: 'ada' }
    const { tokenId, hmac } = await root.send('createDelegationToken', 3, forAda)
    const { client, response } = await byToken({ tokenId, hmac: Buffer.from(hmac) })
    expect(response.errorCode).toBe(0)
    const { topics } = await client.send('metadata', 9, {
      topics: names.map((name) => ({ name })),
      allowAutoTopicCreation: false,
    })
    // Only a user who may describe a topic learns that it does not exist.
    expect(Object.fromEntries(topics.map(({ name, errorCode }) => [name, errorCode]))).toEqual({
      ada: errorCodes.UNKNOWN_TOPIC_OR_PARTITION,
      bob: errorCodes.TOPIC_AUTHORIZATION_FAILED,
    })
  })

  it('is created and described in versions 1 and 2', async () => {
    const ada = await as('ada')
    for (const version of [1, 2]) {
      const { renewers } = plainRequest
      const made = await ada.send('createDelegationToken', version, {
        renewers,
        maxLifetimeMs: 9e9,
      })
      expect(made).toMatchObject({ errorCode: 0, principalName: 'ada' })
      const { tokens } = await ada.send('describeDelegationToken', version, { owners: null })
      const found = tokens.find(({ tokenId }) => tokenId === made.tokenId)
      expect(found).toMatchObject({ principalName: 'ada', renewers })
    }
  })

  it('fails to log in with a wrong HMAC, an unknown id or a wrong tokenauth flag', async () => {
    const { tokenId, hmac } = await tokenOf(await as('ada'))
    const failed = { errorCode: errorCodes.SASL_AUTHENTICATION_FAILED }
    const wrong = await byToken({ tokenId, hmac: Buffer.from('wrong') })
    expect(wrong.response).toMatchObject(failed)
    const unknown = await byToken({ tokenId: 'x'.repeat(22), hmac })
    expect(unknown.response).toMatchObject(failed)
    const password = hmac.toString('base64')
    expect(await logInByScram(await stranger(), { name: tokenId, password })).toMatchObject(failed)
    const user = { name: 'ada', password: 'ada-password', isToken: true }
    expect(await logInByScram(await stranger(), user)).toMatchObject(failed)
  })

  it('is neither created nor described for an unauthenticated client', async () => {
    const refused = { errorCode: errorCodes.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED }
    const client = await node.connect()
    expect(await client.send('createDelegationToken', 3, plainRequest)).toMatchObject(refused)
    expect(await client.send('describeDelegationToken', 3, { owners: null })).toMatchObject({
      ...refused,
      tokens: [],
    })
  })

  it('is renewed only by its owner and renewers, and hidden from ordinary users', async () => {
    const [ada, bob, eve, root] = await Promise.all(['ada', 'bob', 'eve', 'root'].map(as))
    if (!ada || !bob || !eve || !root) throw new Error('not all are logged in')
    const { tokenId, hmac, maxTimestampMs } = await tokenOf(ada)
    for (const client of [ada, bob, root]) expect(await seenBy(client)).toContain(tokenId)
    expect(await seenBy(eve)).toEqual([])
    const renewed = await bob.send('renewDelegationToken', 2, { hmac, renewPeriodMs: 3_600_000 })
    expect(renewed).toMatchObject({ errorCode: 0 })
    expect(renewed.expiryTimestampMs).toBeLessThan(maxTimestampMs)
    for (const client of [eve, root]) {
      expect(await client.send('renewDelegationToken', 2, { hmac, renewPeriodMs: -1 })).toEqual(
        expect.objectContaining({ errorCode: errorCodes.DELEGATION_TOKEN_OWNER_MISMATCH }),
      )
    }
    const unknown = { hmac: Buffer.from('unknown'), renewPeriodMs: -1 }
    expect(await ada.send('renewDelegationToken', 2, unknown)).toMatchObject({
      errorCode: errorCodes.DELEGATION_TOKEN_NOT_FOUND,
      expiryTimestampMs: -1,
    })
  })

  it('needs authorization to be created for another user, and User renewers', async () => {
    const forBob = { ...plainRequest, ownerPrincipalType: 'User', ownerPrincipalName: 'bob' }
    const eve = await as('eve')
    expect(await eve.send('createDelegationToken', 3, forBob)).toMatchObject({
      errorCode: errorCodes.DELEGATION_TOKEN_AUTHORIZATION_FAILED,
    })
    const root = await as('root')
    expect(await root.send('createDelegationToken', 3, forBob)).toMatchObject({
      errorCode: 0,
      principalName: 'bob',
      tokenRequesterPrincipalName: 'root',
    })
    const odd = { ...plainRequest, renewers: [{ principalType: 'Group', principalName: 'x' }] }
    expect(await eve.send('createDelegationToken', 3, odd)).toMatchObject({
      errorCode: errorCodes.INVALID_PRINCIPAL_TYPE,
    })
  })

  it('can be expired at once or after a period, and is then removed', async () => {
    const ada = await as('ada')
    const now = await tokenOf(ada)
    expect(
      await ada.send('expireDelegationToken', 2, { hmac: now.hmac, expiryTimePeriodMs: -1 }),
    ).toMatchObject({ errorCode: 0, expiryTimestampMs: -1 })
    const later = await tokenOf(ada)
    const soon = { hmac: later.hmac, expiryTimePeriodMs: 50 }
    expect(await ada.send('expireDelegationToken', 2, soon)).toMatchObject({ errorCode: 0 })
    await vi.waitFor(
      async () => {
        const seen = await seenBy(ada)
        expect(seen).not.toContain(now.tokenId)
        expect(seen).not.toContain(later.tokenId)
      },
      { timeout: 10_000 },
    )
    for (const token of [now, later]) {
      expect((await byToken(token)).response.errorCode).toBe(errorCodes.SASL_AUTHENTICATION_FAILED)
    }
  })
})
