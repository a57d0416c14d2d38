// The log-in by plain password: its kinds of users, guest, and many clients at once.

import { hash } from 'node:crypto'
import type { AuditEvent } from '@samsa/broker/access/audit/event'
import { waitingPerHostMax } from '@samsa/broker/access/security/password/limits'
import { PasswordLogIn } from '@samsa/broker/access/security/password/log-in'
import { Passwords } from '@samsa/broker/access/security/password/passwords'
import type { Peer } from '@samsa/broker/network/protocol-server'
import { firstCredentials } from '@samsa/broker/node/first-credentials'
import { systemTimers } from '@samsa/broker/runtime/system-time'
import type { MetadataImage } from '@samsa/controller/image'
import { emptyImage } from '@samsa/controller/image/draft'
import { scramKey } from '@samsa/controller/security'
import { expect, it } from 'vitest'
import { brokerWith } from '../../../../../support/broker-config.ts'

function imageWith(name: string, password: string): MetadataImage {
  const keys = firstCredentials([{ mechanism: 'SCRAM-SHA-256', name, password, iterations: 1 }])
  const digest = hash('sha256', 'saltold', 'buffer')
  const imported = { name: 'ivy', algorithm: 'sha256', salt: Buffer.from('salt'), digest }
  return {
    ...emptyImage,
    scramCredentials: emptyImage.scramCredentials.with(
      new Map(keys.map((one) => [scramKey(one), one])),
    ),
    passwordHashes: emptyImage.passwordHashes.with(new Map([['ivy', imported]])),
  }
}

const host = '127.0.0.1'
const local: Peer = {
  listener: 'LOCAL',
  host,
  port: 1,
  localHost: host,
  localPort: 1,
  isEncrypted: false,
  certified: 'User:ANONYMOUS',
}

function setUp(image: MetadataImage, hasGuest = false) {
  const config = brokerWith({
    listeners: 'LOCAL://127.0.0.1:1,OPEN://:2,SSL://:3',
    'listener.security.protocol.map': 'LOCAL:PLAINTEXT,OPEN:SASL_SSL,SSL:SSL',
    'listener.name.open.plain.sasl.jaas.config': 'a.PlainLoginModule required user_pat="plain";',
    'connection.failed.authentication.delay.ms': '0',
    'samsa.guest.enable': String(hasGuest),
  })
  const events: AuditEvent[] = []
  const logIn = new PasswordLogIn({
    config: () => config,
    metadata: () => image,
    audit: { record: (event) => void events.push(event) },
    timers: systemTimers,
  })
  const accepts = async (user: string, password: string, peer: Partial<Peer> = {}) => {
    const credentials = { mechanism: 'PLAIN', user, password }
    return (await logIn.byPassword({ ...local, ...peer }, credentials)).type === 'accepted'
  }
  return { logIn, events, accepts }
}

it.each([
  ['sam', 'scram', 'LOCAL', true],
  ['sam', 'old', 'LOCAL', false],
  ['ivy', 'old', 'LOCAL', true],
  ['ivy', 'scram', 'LOCAL', false],
  ['pat', 'plain', 'OPEN', true],
  ['pat', 'plain', 'LOCAL', false],
  ['nobody', '', 'OPEN', false],
  ['guest', 'guest', 'LOCAL', false],
])('%s with "%s" on %s: %s', async (user, password, listener, isRight) => {
  const { accepts, events } = setUp(imageWith('sam', 'scram'))
  expect(await accepts(user, password, { listener })).toBe(isRight)
  const event = isRight ? 'log-in' : 'failed-log-in'
  expect(events).toMatchObject([{ event, principal: `User:${user}`, listener }])
})

it.each([true, false])('guest/guest is for loopback only (stored: %s)', async (isStored) => {
  const { accepts } = setUp(isStored ? imageWith('guest', 'guest') : emptyImage, !isStored)
  expect(await accepts('guest', 'guest')).toBe(true)
  expect(await accepts('guest', 'other')).toBe(false)
  expect(await accepts('guest', 'guest', { host: '192.0.2.1' })).toBe(false)
  expect(await accepts('guest', 'guest', { listener: 'OPEN' })).toBe(false)
  expect(await accepts('guest', 'guest\0', { listener: 'OPEN' })).toBe(false)
})

it('a certificate replaces the password only on SSL', async () => {
  const { logIn } = setUp(emptyImage)
  const by = (listener: string, certified: string) =>
    logIn.byCertificate({ ...local, listener, certified })
  expect(await by('SSL', 'User:CN=bob')).toMatchObject({ type: 'accepted', user: 'CN=bob' })
  expect(await by('SSL', 'User:ANONYMOUS')).toEqual({ type: 'refused' })
  expect(await by('OPEN', 'User:CN=bob')).toEqual({ type: 'refused' })
})

it('an imported guest/guest is for loopback on the HTTP port, too', () => {
  const digest = hash('sha512', 'guest', 'buffer')
  const stored = { name: 'guest', algorithm: 'sha512', salt: Buffer.alloc(0), digest }
  const passwordHashes = emptyImage.passwordHashes.with(new Map([['guest', stored]]))
  const passwords = new Passwords(() => ({ ...emptyImage, passwordHashes }))
  const from = (at: string) => passwords.check({ user: 'guest', password: 'guest', host: at })
  expect([from(host), from('192.0.2.1')]).toEqual(['right', 'wrong'])
})

const attempt = { user: 'sam', password: 'scram', host }

it('10,000 log-ins share one derivation, which holds until the password changes', async () => {
  let image = imageWith('sam', 'scram')
  const passwords = new Passwords(() => image)
  const verdicts = new Set(
    Array.from({ length: 10_000 }, () => Promise.resolve(passwords.check(attempt))),
  )
  expect(await Promise.all(verdicts)).toEqual(['right'])
  expect(passwords.check(attempt)).toBe('right')
  image = imageWith('sam', 'second')
  expect(await passwords.check(attempt)).toBe('wrong')
  const overtaken = passwords.check({ ...attempt, password: 'second' })
  image = imageWith('sam', 'third')
  expect(await overtaken).toBe('wrong')
})

it('an address with many wrong passwords is limited, and does not hold up others', async () => {
  const image = imageWith('sam', 'scram')
  // Keys of an unknown mechanism wait for their turn, too, but cost no derivation.
  for (const key of image.scramCredentials.values()) Object.assign(key, { mechanism: 0 })
  const passwords = new Passwords(() => image)
  const wrong = Array.from({ length: waitingPerHostMax + 3 }, async (_, at) =>
    passwords.check({ user: 'sam', password: String(at), host: 'other' }),
  )
  const own = Promise.resolve(passwords.check(attempt))
  expect(await Promise.race([own, Promise.all(wrong.slice(0, 100))])).toBe('wrong')
  expect((await Promise.all(wrong)).slice(-2)).toEqual(['wrong', 'busy'])
})
