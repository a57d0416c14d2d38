// Console sessions: eviction at the session limit, password checks, and the effect of a log-out.

import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import { passwordCheckMs, peopleMax } from '@samsa/console/limits'
import { People, type Person } from '@samsa/console/people/people'
import { Cluster } from '@samsa/kafka-client/cluster'
import { AuthenticationError, LogInRefusedError } from '@samsa/kafka-client/errors'
import { noSecurity } from '@samsa/kafka-client/security'
import type { Address } from '@samsa/proto/address'
import { afterEach, expect, it, onTestFinished, vi } from 'vitest'

afterEach(() => vi.restoreAllMocks())

function peopleOf(bootstrap: readonly Address[] = []): People {
  vi.spyOn(Cluster.prototype, 'refresh').mockResolvedValue([])
  const { signal } = new AbortController()
  const security = noSecurity
  const people = new People({
    bootstrap,
    requestTimeoutMs: 2_000,
    signal,
    security,
    mechanism: 'PLAIN',
  })
  onTestFinished(() => people.close())
  return people
}

async function endedOf(people: People, secrets: readonly string[], nowMs: number) {
  const found = await Promise.all(secrets.map((secret) => people.find(secret, nowMs)))
  return secrets.filter((_, index) => found[index] === null)
}

async function personIn(people: People, secret: string): Promise<Person> {
  const person = await people.find(secret, 0)
  if (person === null) throw new Error('there is no such session')
  return person
}

it('after a log-out, a pending request does not connect with the password', async () => {
  const broker = createServer((socket) => socket.destroy())
  const connected = vi.fn()
  broker.on('connection', connected).listen(0, '127.0.0.1')
  onTestFinished(() => void broker.close())
  await once(broker, 'listening')
  const people = peopleOf([{ host: '127.0.0.1', port: (broker.address() as AddressInfo).port }])
  const secret = await people.logIn('ann', 'secret', 0)
  const { cluster } = await personIn(people, secret)
  await expect(cluster.listTopics()).rejects.toThrow()
  expect(connected).toHaveBeenCalledOnce()
  people.logOut(secret)
  const refusal: unknown = await cluster.listTopics().catch((error: unknown) => error)
  expect(connected).toHaveBeenCalledOnce()
  expect(refusal).toMatchObject({ status: 401 })
})

it('a user holding all sessions loses the least recently used one to another user', async () => {
  const people = peopleOf()
  const secrets: string[] = []
  while (secrets.length < peopleMax) secrets.push(await people.logIn('ann', 'secret', 0))
  await people.find(secrets[0], 1)
  await expect(people.logIn('ann', 'secret', 2)).rejects.toMatchObject({ status: 429 })
  expect((await personIn(people, await people.logIn('bob', 'secret', 2))).name).toBe('bob')
  expect(await endedOf(people, secrets, 3)).toEqual([secrets[1]])
})

it("never evicts a user's only session, and evicts none for a failed log-in", async () => {
  const people = peopleOf()
  const secrets: string[] = []
  for (let n = 0; n < peopleMax; n++)
    secrets.push(await people.logIn(`user-${n || 1}`, 'secret', 0))
  vi.spyOn(Cluster.prototype, 'refresh').mockRejectedValueOnce(new Error('wrong'))
  await expect(people.logIn('bob', 'wrong', 0)).rejects.toThrow()
  expect(await endedOf(people, secrets, 0)).toEqual([])
  await people.logIn('bob', 'secret', 0)
  await expect(people.logIn('cy', 'secret', 0)).rejects.toMatchObject({ status: 429 })
})

it('checks a password once a minute, and lets no request pass a check in progress', async () => {
  const people = peopleOf()
  const secret = await people.logIn('ann', 'secret', 0)
  const refresh = vi.spyOn(Cluster.prototype, 'refresh').mockClear()
  refresh.mockRejectedValue(new LogInRefusedError('refused'))
  expect(await endedOf(people, [secret], passwordCheckMs - 1)).toEqual([])
  expect(await endedOf(people, [secret, secret], passwordCheckMs)).toEqual([secret, secret])
  expect(refresh).toHaveBeenCalledOnce()
})

it('keeps a session if a broker breaks off the TLS handshake of its check', async () => {
  const people = peopleOf()
  const secret = await people.logIn('ann', 'secret', 0)
  vi.spyOn(Cluster.prototype, 'refresh').mockRejectedValue(new AuthenticationError('no TLS'))
  expect(await endedOf(people, [secret], passwordCheckMs)).toEqual([])
})

it('shares one request limit among all sessions of a user', async () => {
  const people = peopleOf()
  const limitOf = async (name: string) =>
    (await personIn(people, await people.logIn(name, 'secret', 0))).requests
  const first = await limitOf('ann')
  expect(await limitOf('ann')).toBe(first)
  expect(await limitOf('bob')).not.toBe(first)
})
