// A new user's first steps in the console of an empty cluster: create a topic and send a record.

import type { TestBrowser } from '../conformance/browser.ts'

/** Begins on any page of the console, and ends when the list shows the record. */
export async function sendFirstRecord(
  browser: TestBrowser,
  { topic, value }: { readonly topic: string; readonly value: string },
): Promise<void> {
  await browser.page.getByRole('link', { name: 'Topics', exact: true }).click()
  await browser.shows('There is no topic yet.')
  await browser.press('New topic')
  await browser.enter({ Name: topic })
  await browser.confirm(`Create ${topic}`)
  await browser.shows('There are no records here.')
  await browser.press('Send a record')
  await browser.enter({ Value: value })
  await browser.confirm('Send')
  await browser.rows('Records', value).waitFor()
}
