// Sessions of the console against a real node: they end when the cluster no longer accepts their
// password, and outlast a cluster that is down.

import { passwordCheckMs } from '@samsa/console/limits'
import { People } from '@samsa/console/people/people'
import { saltedCredential } from '@samsa/kafka-client/access/scram'
import { alterScram } from '@samsa/kafka-client/access/users'
import { Cluster } from '@samsa/kafka-client/cluster'
import { noSecurity } from '@samsa/kafka-client/security'
import { expect, it, onTestFinished } from 'vitest'
import { startTestNode } from '../../support/node.ts'

const mechanism = 'SCRAM-SHA-256'
const patience = { timeout: 20_000 }

it('ends the sessions of a removed user and of an old password, and no others', async () => {
  const node = await startTestNode([
    'listeners=PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0',
    `sasl.enabled.mechanisms=${mechanism}`,
  ])
  let stopped: Promise<void> | undefined
  onTestFinished(() => stopped ?? node.close())
  const at = (port: number) => ({
    bootstrap: [{ host: '127.0.0.1', port }],
    requestTimeoutMs: 20_000,
    signal: new AbortController().signal,
    security: noSecurity,
  })
  const admin = new Cluster(at(node.port))
  const people = new People({ ...at(node.portOf('SASL_PLAINTEXT')), mechanism })
  onTestFinished(() => {
    admin.close()
    people.close()
  })
  let nowMs = Date.now()
  const sessionOf = async (name: string, password: string) => {
    const set = [await saltedCredential(mechanism, password, 4_096)]
    await alterScram(admin, name, { set, remove: [] })
    let secret = ''
    const logIn = async () => {
      secret = await people.logIn(name, password, nowMs)
    }
    await expect.poll(logIn, patience).toBeUndefined()
    return secret
  }
  const secrets = [
    await sessionOf('stays', 'first'),
    await sessionOf('removed', 'first'),
    await sessionOf('changed', 'first'),
  ]
  await alterScram(admin, 'removed', { set: [], remove: [mechanism] })
  secrets.push(await sessionOf('changed', 'second'))
  const usersLater = async () => {
    nowMs += passwordCheckMs
    const found = await Promise.all(secrets.map((secret) => people.find(secret, nowMs)))
    return found.map((person) => person?.name)
  }
  const left = ['stays', undefined, undefined, 'changed']
  await expect.poll(usersLater, patience).toEqual(left)

  stopped = node.close()
  await stopped
  expect(await usersLater()).toEqual(left)
})
