// The console's connectors in Chromium, against a real worker of Kafka Connect: a failed task and
// its error, an edit that keeps a secret, restarts, pause and resume.

import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { samsaOutput } from '../../support/cli/run-cli.ts'
import { TestBrowser } from '../../support/conformance/browser.ts'
import { type Cluster, startCluster } from '../../support/conformance/cluster.ts'
import { ConnectWorker } from '../../support/conformance/connect-worker.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { TestConsoles } from '../../support/console/consoles.ts'
import { eventually } from '../../support/console/stage.ts'
import { inspect } from '../clients/console-pages.ts'

const name = 'orders.to.file'

conformanceSuite('Kafka Connect in the console', ['java', 'chromium'], () => {
  let consoles: TestConsoles
  let cluster: Cluster
  let worker: ConnectWorker
  let browser: TestBrowser
  let dir: string
  let workerUrl: string
  let url: string

  beforeAll(async () => {
    dir = mkdtempSync(join(tmpdir(), 'conformance-connect-'))
    consoles = new TestConsoles()
    cluster = await startCluster({ nodes: 1 })
    worker = await ConnectWorker.make(cluster.bootstrap, dir)
    await worker.start()
    const settings = readFileSync(join(dir, 'worker.properties'), 'utf8')
    workerUrl = /^listeners=(.*)$/m.exec(settings)?.[1] ?? ''
    await samsaOutput(cluster.bootstrap, ['produce', '-t', 'orders'], { input: 'first\n' })
    await worker.put(name, {
      'connector.class': 'FileStreamSink',
      topics: 'orders',
      // The task fails, and its error quotes the secret.
      file: join(dir, 'canary/out.txt'),
      'store.password': 'canary',
    })
    url = await consoles.start(['-b', cluster.bootstrap, '--connect-url', workerUrl])
    browser = await TestBrowser.start()
  })
  afterAll(async () => {
    await browser?.close()
    await consoles?.close()
    await worker?.kill9()
    await cluster?.close()
    rmSync(dir, { recursive: true, force: true })
  })

  const act = async (label: string) => {
    await browser.press(label)
    await browser.confirm(label)
  }
  const edit = async (changes: object) => {
    const config = JSON.parse(await browser.dialog.getByLabel('Config').inputValue()) as object
    await browser.enter({ Config: JSON.stringify({ ...config, ...changes }) })
    await browser.press('Preview')
  }

  it('lists a connector whose task has failed, and shows the error without the secret', async () => {
    const page = await browser.load(`${url}/topics`)
    await page.getByRole('link', { name: 'Connectors' }).click()
    await browser.rows('Connectors', '1 task failed').waitFor()
    await inspect(browser, 'connectors')
    await page.getByRole('link', { name }).click()
    await page.reload()
    await page.getByText(/Task 0 has failed: .*NoSuchFileException.*\*{8}\/out\.txt/).click()
    expect(await browser.figure('State').textContent()).toBe('1 task failed')
    await browser.rows('Config', 'store.password********').waitFor()
    await inspect(browser, 'connector')
    await act('Restart failed')
    await act('Restart task 0')
  })

  it('validates an edit, previews it, and keeps the secret', async () => {
    const file = join(dir, 'out.txt')
    await browser.press('Edit config')
    await edit({ 'tasks.max': 'many' })
    await browser.shows(/“tasks.max”: Invalid value many/)
    expect(await browser.dialog.getByRole('button', { name: 'Apply changes' }).isDisabled()).toBe(
      true,
    )
    await edit({ 'tasks.max': 1, file })
    await browser.shows('The connector and its tasks will restart.')
    await inspect(browser, 'connector-edit')
    await browser.confirm('Apply changes')
    await eventually(() => existsSync(file) && readFileSync(file, 'utf8')).toBe('first\n')
    const config: unknown = await (await fetch(`${workerUrl}/connectors/${name}/config`)).json()
    expect(config).toMatchObject({ file, 'tasks.max': '1', 'store.password': 'canary' })
  })

  it('pauses, resumes and restarts, and audits each change without values', async () => {
    await act('Pause')
    await browser.rows('Tasks', 'paused').waitFor()
    await act('Resume')
    await browser.rows('Tasks', 'running').waitFor()
    await act('Restart')
    const line = (action: string, details = {}) => ({
      action,
      details: { connector: name, ...details },
      outcome: 'done',
    })
    await eventually(() => consoles.audited).toMatchObject([
      line('restart-connector', { onlyFailed: true }),
      line('restart-task', { task: 0 }),
      line('validate-connector'),
      line('validate-connector'),
      line('change-connector', { changes: [{ key: 'file' }, { key: 'tasks.max' }] }),
      line('pause-connector'),
      line('resume-connector'),
      line('restart-connector'),
    ])
    expect(consoles.log).not.toMatch(/canary|out\.txt/)
  })

  it('shows no state once the worker is down', async () => {
    await worker.kill9()
    await browser.shows(/Kafka Connect at .* cannot be reached/)
    await browser.rows('Tasks', 'unknown').waitFor()
    expect(browser.faults).toEqual([])
  })
})
