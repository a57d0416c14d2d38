// Debian's Chromium with one page. Records as faults: uncaught exceptions, logged errors (including
// Content-Security-Policy violations), alerts, and requests to other origins.

import { existsSync } from 'node:fs'
import { type Browser, chromium, type Locator, type Page } from 'playwright-core'
import { waitFor } from './wait.ts'

export const chromiumPath = '/usr/bin/chromium'

export function chromiumIsThere(): boolean {
  return existsSync(chromiumPath)
}

/** Timeout for every page condition; generous, because the suites also run on busy machines. */
export const patienceMs = 90_000
export const wide = { width: 1280, height: 800 }
export const narrow = { width: 390, height: 844 }

/**
 * When another suite adds a network to the machine, Chromium drops requests that are still waiting
 * for a connection. They were never sent, so it is safe to retry them once.
 */
const repeatDroppedRequests = `{
  const once = fetch
  window.fetch = (...args) => once(...args).catch((error) => {
    if (error instanceof TypeError) return once(...args)
    throw error
  })
}`

export class TestBrowser {
  readonly page: Page
  readonly faults: string[] = []
  readonly #browser: Browser
  #origin = ''
  #hasDropped = false

  private constructor(browser: Browser, page: Page) {
    this.#browser = browser
    this.page = page
    page.setDefaultTimeout(patienceMs)
    page.on('pageerror', (error) => this.faults.push(error.message))
    page.on('dialog', (dialog) => {
      this.faults.push(`a script has opened "${dialog.message()}"`)
      // The fault is recorded; dismiss the dialog so that it does not block the page.
      void dialog.dismiss()
    })
    page.on('console', (message) => {
      // The page itself displays failed requests, and the tests check them there.
      const isOfRequest = message.text().startsWith('Failed to load resource')
      if (message.type() === 'error' && !isOfRequest) this.faults.push(message.text())
    })
    page.on('request', (request) => {
      const url = request.url()
      if (new URL(url).origin !== this.#origin) this.faults.push(`a request to ${url}`)
    })
    page.on('requestfailed', (request) => {
      if (request.failure()?.errorText === 'net::ERR_NETWORK_CHANGED') this.#hasDropped = true
    })
  }

  static async start(): Promise<TestBrowser> {
    const args = ['--no-sandbox', '--disable-background-networking', '--disable-gpu']
    const browser = await chromium.launch({ executablePath: chromiumPath, args })
    const context = await browser.newContext({
      viewport: wide,
      timezoneId: 'UTC',
      permissions: ['clipboard-read', 'clipboard-write'],
    })
    await context.addInitScript(repeatDroppedRequests)
    return new TestBrowser(browser, await context.newPage())
  }

  /**
   * Opens a URL. Within the same console it navigates through the history API, which is much faster
   * than a page load, and passes through an empty view to clear the previous one.
   */
  async open(url: string | URL): Promise<Page> {
    const { origin, href } = new URL(url)
    if (origin !== this.#origin) return await this.load(url)
    const goTo = (to: string) =>
      this.page.evaluate(`history.pushState(null, '', ${JSON.stringify(to)})
        dispatchEvent(new PopStateEvent('popstate'))`)
    await goTo('/nowhere')
    await this.shows('Page not found.')
    await goTo(href)
    return this.page
  }

  /** Loads a URL, and reloads it if Chromium dropped one of its requests. */
  async load(url: string | URL): Promise<Page> {
    const { origin, href } = new URL(url)
    // Stop the previous page from sending more requests to its origin.
    if (origin !== this.#origin) await this.page.goto('about:blank')
    this.#origin = origin
    do {
      this.#hasDropped = false
      await this.page.goto(href).catch((error: Error) => {
        if (!error.message.includes('ERR_NETWORK_CHANGED')) throw error
        this.#hasDropped = true
      })
    } while (this.#hasDropped)
    await this.page.getByRole('heading').or(this.page.locator('.empty')).first().waitFor()
    return this.page
  }

  /** Waits until the page shows this text. */
  async shows(text: string | RegExp): Promise<void> {
    await this.page.getByText(text).filter({ visible: true }).first().waitFor()
  }

  /** Clicks the button with exactly this name. */
  async press(name: string | RegExp, within: Locator | Page = this.page): Promise<void> {
    await within.getByRole('button', { name, exact: true }).click()
  }

  /** Fills the fields of the open dialog, by their labels. */
  async enter(fields: Readonly<Record<string, string>>): Promise<void> {
    for (const [label, value] of Object.entries(fields)) {
      const field = this.dialog.getByLabel(label, { exact: true })
      const isChoice = await field.evaluate(({ tagName }) => tagName === 'SELECT')
      await (isChoice ? field.selectOption(value) : field.fill(value))
    }
  }

  /** Presses the dialog's button with this name, and waits until the dialog has closed. */
  async confirm(name: string | RegExp): Promise<void> {
    await this.press(name, this.dialog)
    try {
      await this.dialog.waitFor({ state: 'detached' })
    } catch (cause) {
      const said = await this.dialog.getByRole('alert').allTextContents()
      throw new Error(`the dialog stays open: ${said.join()}`, { cause })
    }
  }

  get dialog(): Locator {
    return this.page.getByRole('dialog')
  }

  /** The rows of a table's body that have this text. */
  rows(table: string, text = ''): Locator {
    const all = this.page.getByRole('table', { name: table, exact: true }).locator('tbody')
    return all.getByRole('row').filter({ hasText: text })
  }

  /** The value of a figure at the top of a page. */
  figure(label: string): Locator {
    return this.page.locator(`.figures dt:text-is("${label}") + dd`)
  }

  /**
   * Reopens the page until it has `count` of these elements: the broker that the console queries
   * may learn of a change later than the broker that made it.
   */
  async reloadUntil(elements: Locator, count = 1): Promise<void> {
    const isThere = async () => {
      await this.page.getByRole('heading', { level: 1 }).waitFor()
      await this.settled()
      if ((await elements.count()) === count) return true
      await this.open(this.page.url())
      return false
    }
    await waitFor(isThere, { what: `${count} of ${String(elements)}`, timeoutMs: patienceMs })
  }

  /** Waits until the page has its content, and nothing on it is loading. */
  async settled(): Promise<void> {
    await this.page.locator('main:not(:has(.loading)) > *').first().waitFor()
  }

  async close(): Promise<void> {
    await this.#browser.close()
  }
}
