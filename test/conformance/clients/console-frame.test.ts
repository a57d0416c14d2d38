// The console's frame in Chromium, against one node: navigation, search, hosting behind a proxy,
// single sign-on with a real provider, and several clusters.

import { once } from 'node:events'
import { createServer, request } from 'node:http'
import { listen } from '@samsa/console/listen'
import { Console } from '@samsa/console/server'
import { parseAddresses } from '@samsa/kafka-client/addresses'
import { Cluster as Client } from '@samsa/kafka-client/cluster'
import { callManagement } from '@samsa/kafka-client/queues/queues'
import { noSecurity } from '@samsa/kafka-client/security'
import { connectAsync } from 'mqtt'
import { afterAll, afterEach, beforeAll, expect, it, onTestFinished } from 'vitest'
import { samsaOutput } from '../../support/cli/run-cli.ts'
import { patienceMs, TestBrowser, wide } from '../../support/conformance/browser.ts'
import { type Cluster, startCluster } from '../../support/conformance/cluster.ts'
import { freePort } from '../../support/conformance/ports.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { authorizing, TestConsoles } from '../../support/console/consoles.ts'
import { clientSecret, IdentityProvider } from '../../support/console/identity-provider.ts'
import { eventually } from '../../support/console/stage.ts'
import { mqttConfigs } from '../../support/mqtt/start-broker.ts'
import { inspect } from './console-pages.ts'

const consoles = new TestConsoles()
let provider: IdentityProvider
let cluster: Cluster
let browser: TestBrowser
let signOnPort: number

const signOnBase = () => `http://127.0.0.1:${signOnPort}/samsa/clusters/secure`

async function start(): Promise<void> {
  signOnPort = await freePort()
  provider = await IdentityProvider.start([`${signOnBase()}/log-in/callback`])
  cluster = await startCluster({
    kind: 'samsa',
    nodes: 1,
    listeners: { PEOPLE: 'SASL_PLAINTEXT', MQTT: 'PLAINTEXT' },
    configs: { ...mqttConfigs, ...authorizing, ...provider.brokerConfigs },
  })
  for (const [line, input = ''] of [
    ['produce -t orders', 'first order\n'],
    ['topic create salaries'],
    ['schema register invoice.v1 - --type avro', '"string"'],
    ['acl add --principal User:admin --operation All --topic *'],
    ['acl add --principal User:reader --operation Read --topic orders'],
  ] as const) {
    await samsaOutput(cluster.bootstrap, line.split(' '), { input })
  }
  const client = new Client(connection())
  await callManagement(client, 'PUT', '/api/queues/%2F/emails.dead', { durable: true })
  client.close()
  browser = await TestBrowser.start()
}

const connection = () => ({
  bootstrap: parseAddresses(cluster.bootstrap),
  requestTimeoutMs: patienceMs,
  signal: new AbortController().signal,
})

/** Passes on only the requests under /samsa. Returns the paths of all others. */
async function startProxy(port: number, target: string, strips: boolean): Promise<string[]> {
  const outside: string[] = []
  const proxy = createServer((incoming, response) => {
    const { url = '', method, headers } = incoming
    if (!/^\/samsa(\/|$)/.test(url)) {
      outside.push(url)
      response.writeHead(404).end()
      return
    }
    const path = strips ? url.replace(/^\/samsa\/?/, '/') : url
    const passed = request(target, { path, method, headers }, (reply) => {
      reply.pipe(response.writeHead(reply.statusCode ?? 502, reply.headers))
    })
    incoming.pipe(passed.on('error', () => response.destroy()))
  })
  await once(proxy.listen(port, '127.0.0.1'), 'listening')
  onTestFinished(async () => {
    await browser.page.goto('about:blank')
    proxy.close().closeAllConnections()
  })
  return outside
}

/** As in a checkout without a build: each module is a file of its own. */
async function startFromSource(): Promise<string> {
  const site = {
    isReadOnly: false,
    names: new Set<string>(),
    isSecure: false,
    pathPrefix: '/samsa',
  }
  const onError = (error: unknown) => browser.faults.push(String(error))
  const options = {
    ...connection(),
    ...site,
    security: noSecurity,
    mechanism: null,
    registry: null,
  }
  const open = async () => new Console({ ...options, onError, onAudit() {} })
  const running = await listen({ host: '127.0.0.1', port: 0 }, open)
  onTestFinished(() => running.close())
  return `http://127.0.0.1:${running.port}`
}

async function expectWholeNavigation(): Promise<void> {
  const { page } = browser
  for (const width of [1_600, 1_280, 1_241, 1_024, 768, 390, 320]) {
    await page.setViewportSize({ width, height: 800 })
    const hidden = `[...document.querySelectorAll('.frame > header :is(a, input, select, button)')]
      .filter((one) => {
        const { left, right, top, height } = one.getBoundingClientRect()
        const isAt = (x) => one.contains(document.elementFromPoint(x, top + height / 2))
        return !isAt(left + 2) || !isAt(right - 2)
      }).map((one) => one.outerHTML)`
    expect([width, await page.evaluate(hidden)]).toEqual([width, []])
  }
  await page.setViewportSize(wide)
}

async function signOnAs(name: string): Promise<void> {
  await browser.press('Log in with single sign-on')
  await browser.page.getByLabel('Name').fill(name)
  await browser.press('Continue')
}

conformanceSuite("The console's frame in a browser", ['chromium'], () => {
  let plain: string
  beforeAll(async () => {
    await start()
    plain = await consoles.start(['-b', cluster.bootstrap])
  })
  afterAll(async () => {
    await browser?.close()
    await consoles.close()
    await cluster?.close()
    await provider?.close()
  })
  afterEach(() => {
    const isOfProvider = (fault: string) => fault.startsWith(`a request to ${provider.issuer}/`)
    expect(browser.faults.splice(0).filter((fault) => !isOfProvider(fault))).toEqual([])
  })

  it('shows every tab at every width, and loads one script', async () => {
    const page = await browser.load(`${plain}/topics`)
    await expectWholeNavigation()
    await inspect(browser, 'frame')
    expect(await page.getByRole('link', { name: 'Connectors' }).count()).toBe(0)
    const loaded = "performance.getEntriesByType('resource').map(({ name }) => name)"
    const scripts = (await page.evaluate<string[]>(loaded)).filter((name) => name.endsWith('.js'))
    expect(scripts).toEqual([`${plain}/app/main.js`])
  })

  it('finds queues, subjects and MQTT clients, at URLs that can be loaded', async () => {
    const url = `mqtt://${cluster.first.bootstrapOf('MQTT')}`
    const device = await connectAsync(url, { clientId: 'lamp.7', reconnectPeriod: 0 }, false)
    onTestFinished(() => device.endAsync(true))
    const page = await browser.load(`${plain}/topics`)
    for (const [name, kind, path] of [
      ['emails.dead', 'queue', '/queues/%2F/emails.dead'],
      ['invoice.v1', 'subject', '/schemas/invoice.v1'],
      ['lamp.7', 'MQTT client', '/mqtt?find=lamp.7'],
    ] as const) {
      await page.keyboard.press('/')
      await page.keyboard.type(name.slice(0, 5))
      await page.getByRole('option', { name: `${name} ${kind}` }).click()
      await eventually(() => page.url()).toBe(plain + path)
      await browser.load(page.url())
      await browser.shows(name)
    }
  })

  it.each([
    ['keeps', 'the build'],
    ['strips', 'the build'],
    ['strips', 'the source'],
  ])('works behind a proxy that %s its path, from %s', async (mode, from) => {
    const port = await freePort()
    const base = `http://127.0.0.1:${port}/samsa`
    const own =
      from === 'the source'
        ? await startFromSource()
        : await consoles.start(['-b', cluster.bootstrap, '--url', base])
    const outside = await startProxy(port, own, mode === 'strips')
    const page = await browser.load(base)
    await page.getByRole('link', { name: 'Topics', exact: true }).click()
    await page.getByRole('link', { name: 'orders', exact: true }).click()
    await page.getByText('first order').click()
    await eventually(() => page.url()).toBe(`${base}/topics/orders?record=0-0`)
    await browser.load(page.url())
    await page.locator('.panel a[download]').first().waitFor()
    const links = await page.evaluate<string[]>(
      "[...document.querySelectorAll('a, img')].map((one) => one.href ?? one.src)",
    )
    expect(links.filter((one) => !one.startsWith(base) || one.includes('/samsa/samsa'))).toEqual([])
    await page.getByRole('link', { name: 'Topics', exact: true }).first().click()
    await browser.press('Create topic')
    await browser.enter({ Name: `at-${port}` })
    await browser.confirm(/^Create/)
    await eventually(() => page.url()).toBe(`${base}/topics/at-${port}`)
    expect(outside).toEqual([])
  })

  it('switches between clusters, one of which is down', async () => {
    const down = { bootstrapServer: `127.0.0.1:${await freePort()}` }
    consoles.saveContexts({ up: { bootstrapServer: cluster.bootstrap }, down })
    const own = await consoles.start([
      '--context',
      'down',
      '--context',
      'up',
      '--request-timeout',
      '5s',
    ])
    const { page } = browser
    await browser.load(`${own}/clusters/up/topics/orders`)
    const switcher = page.getByRole('combobox', { name: 'Cluster', exact: true })
    await switcher.selectOption('down')
    await page.waitForURL(`${own}/clusters/down/topics`)
    await page.getByRole('alert').waitFor()
    await switcher.selectOption('up')
    await page.getByRole('link', { name: 'salaries' }).click()
    await page.waitForURL(`${own}/clusters/up/topics/salaries`)
  })

  it('logs two people in by single sign-on, for one of two clusters', async () => {
    const bootstrapServer = cluster.first.bootstrapOf('PEOPLE')
    const commandConfig = consoles.fileOf([
      ...provider.consoleConfig,
      `oidc.client.secret=${clientSecret}`,
    ])
    const byPassword = consoles.fileOf(['security.protocol=SASL_PLAINTEXT', 'sasl.mechanism=PLAIN'])
    consoles.saveContexts({
      secure: { bootstrapServer, commandConfig },
      other: { bootstrapServer, commandConfig: byPassword },
    })
    const url = `http://127.0.0.1:${signOnPort}/samsa`
    await consoles.start(['--all-contexts', '--log-in', '--url', url], { port: signOnPort })
    const page = await browser.load(`${url}/topics?find=r`)
    await signOnAs('nobody')
    await browser.shows('The identity provider has denied access.')
    await inspect(browser, 'sign-on')
    await signOnAs('reader')
    await browser.rows('Topics', 'orders').waitFor()
    expect(page.url()).toBe(`${signOnBase()}/topics?find=r`)
    expect(await browser.rows('Topics', 'salaries').count()).toBe(0)
    await browser.shows('Name of reader')
    await expectWholeNavigation()
    await inspect(browser, 'frame-with-clusters')

    const switcher = page.getByRole('combobox', { name: 'Cluster', exact: true })
    await switcher.selectOption('other')
    await page.getByLabel('Password').waitFor()
    await switcher.selectOption('secure')
    await browser.press('Log out')
    await page.context().clearCookies({ domain: 'localhost' })
    await signOnAs('admin')
    await browser.rows('Topics', 'salaries').waitFor()
  })
})
