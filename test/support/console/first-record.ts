// A new user's first steps in the console of an empty cluster: create a topic and send a record.

import type { TestBrowser } from '../conformance/browser.ts'

/** Begins on any page of the console, and ends when the list shows the record. */
export async function sendFirstRecord(
  browser: TestBrowser,
  { topic, value }: { readonly topic: string; readonly value: string },
): Promise<void> {
  await browser.page.getByRole('link', { name: 'Topics', exact: true }).click()
  await browser.shows('No topics yet.')
  await browser.press('Create topic')
  await browser.enter({ Name: topic })
  await browser.confirm(`Create ${topic}`)
  await browser.shows('No messages.')
  await browser.press('Produce message')
  await browser.enter({ Value: value })
  await browser.confirm('Produce')
  await browser.rows('Messages', value).waitFor()
}
