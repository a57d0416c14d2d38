// Registering and checking schemas, and setting levels of compatibility.

import { SchemaRegistry } from '@samsa/kafka-client/schema-registry/registry'
import { expect, it } from 'vitest'
import { samsaOutput } from '../../support/cli/run-cli.ts'
import { addTopics } from '../../support/console/contents.ts'
import { markup } from '../../support/console/hostile.ts'
import type { SmallStage } from '../../support/console/small-stage.ts'
import { eventually } from '../../support/console/stage.ts'
import { inspect } from './console-pages.ts'

function payment(...more: object[]): string {
  const fields = [{ name: 'id', type: 'int' }, ...more]
  return JSON.stringify({ type: 'record', name: 'Payment', doc: markup, fields })
}

const required = { name: 'currency', type: 'string' }

export function schemaTests(stage: () => SmallStage): void {
  const registry = () => new SchemaRegistry(stage().client)
  const register = (subject: string) => {
    const args = ['schema', 'register', subject, '-', '--type', 'avro']
    return samsaOutput(stage().cluster.bootstrap, args, { input: payment() })
  }
  const audited = (line: object) =>
    eventually(() => stage().consoles.audited).toContainEqual(expect.objectContaining(line))

  it('are registered after a check, which names what breaks', async () => {
    const { browser, open } = stage()
    const page = await open('/schemas')
    await browser.press('Register schema')
    await browser.enter({ Subject: 'shop/payment', Schema: '{"type":"nothing"}' })
    await browser.press('Check compatibility')
    await browser.dialog.getByRole('alert').getByText('nothing').waitFor()
    await browser.enter({ Schema: payment() })
    await browser.press('Check compatibility')
    await browser.shows('shop/payment is a new subject.')
    await browser.confirm('Register schema')
    await eventually(() => browser.figure('Version').textContent()).toBe('1')
    expect(await page.getByLabel('Changes from version').count()).toBe(0)
    await audited({ action: 'register-schema', details: { subject: 'shop/payment', type: 'AVRO' } })

    await browser.press('New version')
    await browser.press('Check compatibility')
    await browser.shows('This schema is version 1 of shop/payment already.')
    await browser.enter({ Schema: payment(required) })
    await browser.press('Check compatibility')
    await browser.shows('The schema is not compatible with shop/payment at the level BACKWARD.')
    await browser.dialog.locator('p.name').getByText('currency').first().waitFor()
    expect(await browser.dialog.locator('[type=submit]').isDisabled()).toBe(true)
    await inspect(browser, 'schema-incompatible')
    await browser.enter({ Schema: payment({ ...required, default: 'EUR' }) })
    await browser.press('Check compatibility')
    await browser.dialog.locator('ins').getByText('EUR').waitFor()
    expect(await registry().versions('shop/payment')).toEqual([1])
    await browser.confirm('Register schema')
    await eventually(() => browser.figure('Version').textContent()).toBe('2')
    const others = page.getByLabel('Changes from version').locator('option')
    expect(await others.allTextContents()).toEqual(['No comparison', 'Changes from version 1'])
    await inspect(browser, 'subject')
    await open('/schemas')
    await eventually(() => browser.rows('Subjects', 'shop/payment').innerText()).toMatch(
      /Avro\s+BACKWARD\s+2\s+\d+$/,
    )
    await inspect(browser, 'subjects')
  })

  it('refer to other subjects', async () => {
    const { browser, open } = stage()
    await register('base')
    await open('/schemas')
    await browser.press('Register schema')
    const fields = [{ name: 'of', type: 'Payment' }]
    const schema = JSON.stringify({ type: 'record', name: 'Refund', fields })
    await browser.enter({ Subject: 'refund', Schema: schema, References: 'base' })
    await browser.shows('Write each reference as NAME=SUBJECT:VERSION.')
    await browser.enter({ References: 'Payment=base:1' })
    await browser.press('Check compatibility')
    await browser.confirm('Register schema')
    await browser.page.getByRole('link', { name: 'Payment' }).waitFor()
  })

  it('have a level of their own, or the default', async () => {
    const { browser, open } = stage()
    await register('levels')
    const level = () => eventually(() => browser.figure('Compatibility').textContent())
    const set = async (button: string, chosen: string, action = `Set to ${chosen}`) => {
      await browser.press(button)
      await browser.enter({ Level: chosen })
      await inspect(browser, 'set-compatibility')
      await browser.confirm(action)
    }
    await open('/schemas/levels')
    await level().toBe('BACKWARD default')
    await set('Set compatibility', 'FULL')
    await level().toBe('FULL')
    await audited({ action: 'set-compatibility', details: { subject: 'levels', level: 'FULL' } })
    await open('/schemas')
    await set('Change default', 'FORWARD')
    await browser.shows('Default compatibility: FORWARD')
    await open('/schemas/levels')
    await level().toBe('FULL')
    await set('Set compatibility', 'Use the default', 'Use the default')
    await level().toBe('FORWARD default')
    await registry().call('DELETE', '/config', 'the default')
  })

  it('lose no other setting when they return to the default level', async () => {
    const { browser, open } = stage()
    await register('normal')
    await registry().call('PUT', '/config/normal', 'it', { compatibility: 'NONE', normalize: true })
    await open('/schemas/normal')
    await browser.press('Set compatibility')
    await browser.enter({ Level: 'Use the default' })
    await browser.press('Use the default')
    await browser.shows('would lose normalize, too')
    await browser.confirm('Cancel')
  })

  it("encode a new message if the topic's subject exists", async () => {
    const { browser, client, open } = stage()
    await addTopics(client, ['payments', 'notes'], { copies: 1 })
    await register('payments-value')
    for (const [topic, subject] of [
      ['notes', ''],
      ['payments', 'payments-value'],
    ]) {
      await open(`/topics/${topic}`)
      await browser.figure('Messages').waitFor()
      await browser.press('Produce message')
      await browser.enter({ Value: '{"id": 7}' })
      await browser.dialog.locator('[type=submit]:enabled').waitFor()
      expect(await browser.dialog.getByLabel('Value schema').inputValue()).toBe(subject)
      await browser.confirm('Produce')
    }
    await browser.rows('Messages', '{"id":7}').waitFor()
  })

  it('are checked, and never changed, by a read-only console', async () => {
    const { browser, cluster, consoles } = stage()
    await register('fixed')
    const url = await consoles.serve('-b', cluster.bootstrap, '--read-only')
    const page = await browser.open(new URL('/schemas/fixed', url))
    await browser.press('Check a schema')
    await browser.enter({ Schema: payment({ ...required, default: 'EUR' }) })
    await browser.press('Check compatibility')
    await browser.shows('The schema is compatible with fixed')
    expect(await page.getByRole('button', { name: /Register|New|Set/ }).count()).toBe(0)
    const { token } = (await (await fetch(new URL('/api/session', url))).json()) as {
      token: string
    }
    for (const path of ['s/fixed/versions', 's/fixed/compatibility', '-compatibility']) {
      const response = await fetch(new URL(`/api/schema${path}`, url), {
        method: 'POST',
        headers: { 'content-type': 'application/json', 'x-samsa-token': token },
        body: JSON.stringify({ level: 'NONE', type: 'AVRO', schema: '"int"', references: [] }),
      })
      expect(await response.text()).toContain('this console is read-only')
    }
  })
}
