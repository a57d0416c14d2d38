// MQTT in the console: clients, subscriptions, retained messages and rules.

import { connectAsync } from 'mqtt'
import { expect, it, onTestFinished } from 'vitest'
import { controls, markup } from '../../support/console/hostile.ts'
import { eventually, type Stage } from '../../support/console/stage.ts'
import { inspect } from './console-pages.ts'

export function mqttTests(stage: Stage): void {
  it('shows a client, deletes its retained message and ends its session', async () => {
    const { browser, cluster } = stage
    const url = `mqtt://${cluster.node(1).bootstrapOf('MQTT')}`
    const client = await connectAsync(url, { clientId: markup, reconnectPeriod: 0 }, false)
    onTestFinished(() => client.endAsync(true))
    await client.subscribeAsync('lamps/+/set')
    for (const name of ['lamps/hall', markup]) {
      await client.publishAsync(name, controls.text, { qos: 1, retain: true })
    }

    await stage.open('/mqtt/subscriptions')
    await browser.rows('Subscriptions', 'lamps/+/set').waitFor()
    await stage.open('/mqtt/rules')
    await browser.rows('Rules', 'mqtt').waitFor()

    const page = await stage.open('/mqtt/retained')
    await eventually(() => browser.rows('Retained messages', controls.shown).count()).toBe(2)
    await inspect(browser, 'mqtt-retained')
    await page.getByLabel('Name or filter').fill('lamps')
    await browser.press('Search')
    await browser.shows(/The search takes a whole name, or a filter/)
    await page.getByLabel('Name or filter').fill('lamps/#')
    await browser.press('Search')
    await browser.press('Delete message lamps/hall')
    await browser.confirm('Delete message')
    await browser.shows('No retained messages to show.')

    await stage.open(`/mqtt?find=${encodeURIComponent(markup.slice(1, 8).toUpperCase())}`)
    expect(await browser.rows('Clients').textContent()).toContain(markup)
    await inspect(browser, 'mqtt-clients')
    await browser.press(`End session ${markup}`)
    await browser.confirm('End session')
    await browser.shows('No clients to show.')
    await eventually(() => client.connected).toBe(false)
  })
}
