// The overview has the findings of `samsa doctor`.

import type { Diagnosis } from '@samsa/doctor/types'
import { expect, it } from 'vitest'
import { samsaOutput } from '../../support/cli/run-cli.ts'
import type { SmallStage } from '../../support/console/small-stage.ts'
import { eventually } from '../../support/console/stage.ts'
import { inspect } from './console-pages.ts'

export function findingTests(stage: () => SmallStage): void {
  it('are those of the command, with their fixes, and are checked again on request', async () => {
    const { browser, cluster, open } = stage()
    const samsa = (line: string) => samsaOutput(cluster.bootstrap, line.split(' '))
    const page = await open('/')
    await browser.shows(/\d+ of \d+ checks passed/)
    await samsa('topic create lamps')
    await samsa('mqtt add-rule lamps/# lamps')
    await samsa('topic delete lamps --yes')
    const { findings }: Diagnosis = JSON.parse(await samsa('doctor --json --fail-on never'))
    const rule = findings.find(({ check }) => check === 'mqtt-rules')
    expect(rule).toBeDefined()
    await browser.press('Check again')
    const summaries = page.locator('#findings summary')
    await eventually(() => summaries.allTextContents()).toEqual(
      expect.arrayContaining(findings.map(({ severity, summary }) => severity + summary)),
    )
    await summaries.filter({ hasText: rule?.summary ?? '' }).click()
    await browser.shows(rule?.fix ?? '')
    await page.locator('#findings').getByText('lamps/#', { exact: true }).waitFor()
    await page.locator('#findings').scrollIntoViewIfNeeded()
    await inspect(browser, 'findings')
  })
}
