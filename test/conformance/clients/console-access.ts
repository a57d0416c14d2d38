// Users, ACLs and quotas in the console, and logging in to it as a cluster user.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { listAcls } from '@samsa/kafka-client/access/acls'
import { describeQuotas } from '@samsa/kafka-client/access/quotas'
import { listScram } from '@samsa/kafka-client/access/users'
import { beforeAll, describe, expect, it } from 'vitest'
import { orderCount, password } from '../../support/console/contents.ts'
import { hostile } from '../../support/console/hostile.ts'
import { eventually, type Stage } from '../../support/console/stage.ts'
import { inspect } from './console-pages.ts'

const plain = (text: string) => ({ text, shown: text })

export function accessTests(stage: Stage): void {
  it('shows whether a user may perform an operation, and which ACL decides', async () => {
    const { browser } = stage
    const page = await stage.open('/access')
    const call = async (user: string, operation: string) => {
      await page.getByLabel('User', { exact: true }).fill(user)
      await page.getByLabel('Operation').selectOption(operation)
      await page.getByLabel('Name', { exact: true }).fill('orders')
      await browser.press('Check')
    }
    await call('billing', 'write')
    await browser.shows('Only as a super user. An ACL denies it.')
    await browser.shows('Deny Write on topic orders for User:billing')
    await call(hostile('user').text, 'read')
    await browser.shows('Yes. An ACL allows it.')
    await browser.shows(`Allow Read on topic orders for User:${hostile('user').shown}`)
    await call('stranger', 'read')
    await browser.shows('Only as a super user. The ACLs of this resource do not allow it.')
    await call('ANONYMOUS', 'write')
    await browser.shows('Yes. It is a super user')
  })

  it('adds an ACL, and removes only that ACL', async () => {
    const { browser, client } = stage
    const user = hostile('entitled')
    const before = await listAcls(client, {})
    await stage.open('/access')
    await browser.press('Create ACL')
    await browser.enter({
      Principal: user.text,
      Permission: 'deny',
      Operation: 'Delete',
      'Resource type': 'group',
      'Resource name': 'shop-',
      'Pattern type': 'prefixed',
    })
    await inspect(browser, 'add-entry')
    await browser.shows(`Deny Delete on groups with prefix shop- for User:${user.shown}`)
    await browser.confirm('Create')
    const principal = `User:${user.text}`
    await eventually(() => listAcls(client, { principal })).toEqual([
      {
        principal,
        permission: 'deny',
        operation: 'Delete',
        resourceType: 'group',
        resourceName: 'shop-',
        patternType: 'prefixed',
        host: '*',
      },
    ])
    const row = browser.rows('ACLs', user.shown)
    await browser.reloadUntil(row)
    await browser.press('Delete', row)
    await browser.shows('Deny Delete on groups with prefix shop-')
    await browser.confirm('Delete ACL')
    await eventually(async () => new Set(await listAcls(client, {}))).toEqual(new Set(before))
    await browser.reloadUntil(row, 0)
  })

  it.each([
    ['user', hostile('limited'), 'Consumer rate', 'consumer_byte_rate', '2 MB/s'],
    // An address for documentation (RFC 5737), which no client has.
    ['ip', plain('192.0.2.1'), 'Connection rate', 'connection_creation_rate', '2,000,000/s'],
  ] as const)('sets the quota of one %s, and removes it', async (type, name, Quota, key, shown) => {
    const { browser, client } = stage
    const quotas = async () => {
      const found = await describeQuotas(client, [{ type, name: name.text }], { strict: true })
      return found.map(({ values }) => values)
    }
    const fields = { 'Entity type': type, Name: name.text, Quota }
    await stage.open('/access/quotas')
    await browser.press('Set quota')
    await browser.enter({ ...fields, Limit: '2000000' })
    await browser.shows(`${Quota} of ${type} ${name.shown}: none → ${shown}`)
    await inspect(browser, 'set-quota')
    await browser.confirm('Save')
    await eventually(quotas).toEqual([{ [key]: 2_000_000 }])
    await browser.reloadUntil(browser.rows('Quotas', name.shown).getByText(shown))
    await browser.press('Delete', browser.rows('Quotas', name.shown))
    await browser.shows(`${shown} → none`)
    await browser.confirm('Delete quota')
    await eventually(quotas).toEqual([])
  })

  describe('with --log-in', () => logInTests(stage))
}

function logInTests(stage: Stage): void {
  let url = ''
  beforeAll(async () => {
    const folder = mkdtempSync(join(tmpdir(), 'samsa-console-'))
    const file = join(folder, 'client.properties')
    writeFileSync(file, 'security.protocol=SASL_PLAINTEXT\nsasl.mechanism=SCRAM-SHA-512\n')
    const bootstrap = stage.cluster.first.bootstrapOf('PEOPLE')
    url = await stage.serve('-b', bootstrap, '--command-config', file, '--log-in')
    rmSync(folder, { recursive: true })
  })

  /** The HTTP status of a log-in made without the browser. */
  const statusOf = async (user: string, secret: string) => {
    const headers = { 'content-type': 'application/json' }
    const body = JSON.stringify({ user, password: secret })
    return (await fetch(new URL('/api/session', url), { method: 'POST', headers, body })).status
  }

  it('requires a log-in, and lets the user see and do only what the ACLs allow', async () => {
    const { browser } = stage
    const page = await browser.load(new URL('/topics', url))
    await page.getByLabel('Username').fill('billing')
    await page.getByLabel('Password').fill('a wrong one')
    await browser.press('Log in')
    await browser.shows(/This console takes only passwords of SCRAM-SHA-/)
    await inspect(browser, 'log-in')
    await page.getByLabel('Password').fill(password)
    await browser.press('Log in')
    const topics = browser.rows('Topics').getByRole('link')
    await eventually(() => topics.allTextContents()).toEqual(['orders'])
    await topics.click()
    await browser.rows('Messages', 'order-119').waitFor()
    await browser.shows('Change replicas')
    const refused = /^(Produce message|Add partitions|Purge|Delete)$/
    expect(await page.getByRole('button', { name: refused }).count()).toBe(0)
    const body = { key: null, value: 'no', headers: [], partition: null }
    const sent =
      await page.evaluate(`fetch('/api/session').then((one) => one.json()).then(({ token }) =>
      fetch('/api/topics/orders/records', {
        method: 'POST',
        headers: { 'content-type': 'application/json', 'x-samsa-token': token },
        body: '${JSON.stringify(body)}',
      }).then((one) => one.text()))`)
    expect(sent).toContain('AUTHORIZATION_FAILED')
    expect(await stage.recordsOf('orders')).toHaveLength(orderCount)
    const line = { user: 'billing', action: 'send-record', outcome: 'failed' }
    await eventually(() => stage.audited).toContainEqual(expect.objectContaining(line))
    await page.getByRole('link', { name: 'Overview' }).click()
    await browser.shows('CLUSTER_AUTHORIZATION_FAILED')
    await browser.press('Log out')
    await page.getByLabel('Password').waitFor()
    expect(await page.evaluate('fetch("/api/topics").then(({ status }) => status)')).toBe(401)
  })

  it('reports a failed log-out, and logs out on the next try', async () => {
    const { browser } = stage
    const page = await browser.load(new URL('/topics', url))
    await page.getByLabel('Username').fill('billing')
    await page.getByLabel('Password').fill(password)
    await browser.press('Log in')
    await browser.rows('Topics', 'orders').waitFor()
    const ofProxy = { status: 502, body: '<h1>Bad Gateway</h1>' }
    await page.route('**/api/session', (route) => route.fulfill(ofProxy), { times: 1 })
    await browser.press('Log out')
    await browser.shows(/You are still logged in\..*HTTP 502/)
    await browser.press('Log out')
    await page.getByLabel('Password').waitFor()
  })

  it('accepts a new user, rejects its replaced password, and rejects it once removed', async () => {
    const { browser, client } = stage
    // Apache Kafka accepts log-ins only for ASCII user names.
    const name = '<img src=x onerror=alert(1)>'
    await stage.open('/access/users')
    await browser.press('Create user')
    await browser.enter({ Username: name, Password: 'the first' })
    await browser.confirm('Create')
    await eventually(() => statusOf(name, 'the first')).toBe(200)
    const row = browser.rows('Users').filter({ has: browser.page.getByText(name, { exact: true }) })
    await browser.reloadUntil(row)
    await browser.press('Change password', row)
    await browser.enter({ Password: 'the second' })
    await browser.confirm('Change password')
    await eventually(() => statusOf(name, 'the second')).toBe(200)
    await eventually(() => statusOf(name, 'the first')).toBe(401)
    await browser.press('Delete', row)
    await browser.confirm('Delete user')
    const users = async () => (await listScram(client)).map((user) => user.name)
    await eventually(users).toEqual(['billing', hostile('user').text])
    await eventually(() => statusOf(name, 'the second')).toBe(401)
    expect(stage.log).not.toMatch(/the first|the second/)
  })
}
