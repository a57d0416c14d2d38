// Opens each console page, wide and narrow. With SAMSA_TEST_SCREENSHOTS=DIR it also writes light
// and dark screenshots of each.

import { join } from 'node:path'
import { expect, it } from 'vitest'
import { narrow, type TestBrowser, wide } from '../../support/conformance/browser.ts'
import { hasQueues } from '../../support/console/contents.ts'
import { controls, hostile, markup } from '../../support/console/hostile.ts'
import { eventually, type Stage } from '../../support/console/stage.ts'

const screenshotsDir = process.env.SAMSA_TEST_SCREENSHOTS

export function groupPath(groupId: string): string {
  return `/groups/${encodeURIComponent(groupId)}`
}

type Visit = readonly [name: string, path: string, text: string]

const queuePages: readonly Visit[] = [
  ['held', '/topics/mails.later/held', hostile('invoice').shown],
  ['held-record', '/topics/mails.later?record=0-0', 'Is due at'],
  ['dead-letter', '/topics/dlq.mails?record=0-0', 'Dead-lettered by group'],
]

const pages: readonly Visit[] = [
  ['overview', '/', 'Cluster is healthy'],
  ['broker', '/nodes/1', 'Leader partitions'],
  ['broker-directories', '/nodes/1/directories', 'online'],
  ['no-problem', '/partitions', 'No partition has this problem.'],
  ['broker-settings', '/nodes/1/settings', 'log.retention.ms'],
  ['topics', '/topics', 'topic-0'],
  ['records', '/topics/orders', 'order-119'],
  ['record', '/topics/orders?record=2-39', 'Produce again'],
  ['hostile-record', '/topics/hostile?record=0-0', markup],
  ['hostile-records', '/topics/hostile', controls.shown],
  ['schema-record', '/topics/sales?record=0-0', 'schema 1'],
  ...(hasQueues ? queuePages : []),
  ['topic-partitions', '/topics/orders/partitions', 'Start offset'],
  ['topic-readers', '/topics/orders/readers', 'billing'],
  ['topic-settings', '/topics/orders/settings', 'retention.ms'],
  ['topic-access', '/topics/orders/access', hostile('user').shown],
  ['groups', '/groups', 'group-'],
  ['group', '/groups/billing', 'Committed'],
  ['group-members', `${groupPath(hostile('classic').text)}/members`, hostile('client').shown],
  ['group-settings', `${groupPath(hostile('consumer').text)}/settings`, 'consumer.session'],
  ['transactions', '/transactions', hostile('payer').shown],
  ['no-mirrors', '/mirrors', 'No mirrors.'],
  ['no-bucket', '/backup', 'No bucket.'],
  ['rights', '/access?user=billing&name=orders', 'An ACL allows it.'],
  ['users', '/access/users', hostile('user').shown],
  ['quotas', '/access/quotas', hostile('quota').shown],
  ['no-such-page', '/nowhere', 'Page not found.'],
]

/** Checks that the current page fits a phone screen, and takes screenshots if enabled. */
export async function inspect({ page }: TestBrowser, name: string): Promise<void> {
  try {
    for (const [size, viewport] of Object.entries({ wide, narrow })) {
      await page.setViewportSize(viewport)
      await eventually(() => page.evaluate('document.documentElement.scrollWidth')).toBe(
        viewport.width,
      )
      if (screenshotsDir === undefined) continue
      for (const colorScheme of ['dark', 'light'] as const) {
        await page.emulateMedia({ colorScheme })
        const path = join(screenshotsDir, `${name}-${size}-${colorScheme}.png`)
        await page.screenshot({ path, animations: 'disabled' })
      }
    }
  } finally {
    await page.setViewportSize(wide)
  }
}

export function pageTests(stage: Stage): void {
  it.each(pages)('%s shows its content, and fits a phone', async (name, path, text) => {
    const { browser } = stage
    const page = await stage.open(path)
    await browser.shows(text)
    await browser.settled()
    expect(await page.getByRole('alert').allTextContents()).toEqual([])
    await inspect(browser, name)
  })

  it('let the user search for and open a topic or group by keyboard alone', async () => {
    const page = await stage.open('/transactions')
    await page.getByRole('heading', { name: 'Transactions', exact: true }).waitFor()
    await page.keyboard.press('/')
    await page.keyboard.type('host')
    await page.getByRole('option', { name: 'hostile topic' }).waitFor()
    await page.keyboard.press('Enter')
    await page.waitForURL('**/topics/hostile')
    await page.keyboard.press('/')
    await page.keyboard.type('classic <img')
    await page.getByRole('option', { name: hostile('classic').shown }).waitFor()
    await page.keyboard.press('Enter')
    await page.getByRole('heading', { name: hostile('classic').shown }).waitFor()
    await page.goBack()
    await page.getByRole('heading', { name: 'hostile' }).waitFor()
  })

  it('treat a stray % in the URL as a topic name', async () => {
    const page = await stage.open('/topics/%')
    await page.getByRole('link', { name: 'All topics' }).waitFor()
  })

  it('begin with a link that skips the navigation', async () => {
    const page = await stage.browser.load(new URL('/access', stage.url))
    await stage.browser.settled()
    await page.keyboard.press('Tab')
    expect(await page.locator(':focus').textContent()).toBe('Skip to content')
    await page.keyboard.press('Enter')
    await page.locator('main:focus').waitFor()
  })
}
