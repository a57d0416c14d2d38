// The tab of a topic's Iceberg table.

import { expect, it } from 'vitest'
import { samsaOutput } from '../../support/cli/run-cli.ts'
import type { SmallStage } from '../../support/console/small-stage.ts'
import { eventually } from '../../support/console/stage.ts'
import { tableStatus } from '../../support/table-status.ts'
import { inspect } from './console-pages.ts'

/** Needs a stage with a bucket. */
export function tableTests(stage: () => SmallStage): void {
  it('is a tab of a topic that has one, with its state and lag', async () => {
    const { browser, cluster, open } = stage()
    const samsa = (line: string, input = '') =>
      samsaOutput(cluster.bootstrap, line.split(' '), { input })
    await samsa('topic create orders -p 1')
    await samsa('produce orders', 'one\ntwo\n')
    const page = await open('/topics/orders')
    await browser.shows('Retention')
    const tab = page.getByRole('link', { name: 'Table', exact: true })
    expect(await tab.count()).toBe(0)
    await samsa('topic alter orders -c table.enable=true')
    await samsa('table flush orders')
    await page.reload()
    await tab.click()
    await browser.shows('writing')
    const row = browser.rows('Partitions of the table', '2')
    await eventually(() => row.innerText()).toMatch(/0\s+2\s+2\s+0$/)
    await inspect(browser, 'table')

    const json = tableStatus({
      state: 'unknown',
      message: 'partition 0 has no leader',
      lagOffsets: null,
      errorRows: 2,
      skippedOffsets: 3,
      partitions: [{ index: 0, offset: 2, endOffset: null }],
    })
    await page.route('**/api/topics/orders/table', (route) => route.fulfill({ json }))
    await browser.shows('Partition 0 has no leader.')
    expect(await page.locator('main').innerText()).toMatch(/Lag\s+unknown.*2 records.*3 offsets/is)
    await inspect(browser, 'table-unknown')
  })
}
