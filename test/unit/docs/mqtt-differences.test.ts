// The page's differences from Mosquitto are those that the differential test allows.

import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { differences } from '../../conformance/mqtt/differential/differences.ts'

it('MQTT.md lists the differences of the differential test, and no other', () => {
  const page = readFileSync(new URL('../../../docs/reference/MQTT.md', import.meta.url), 'utf8')
  const section = page.split('\n## ').find((text) => text.startsWith('Differences from Mosquitto'))
  const rows = section?.split('\n').filter((line) => line.startsWith('|'))
  expect(rows?.slice(2)).toEqual(
    differences.map(
      ({ about, samsa, mosquitto, why }) => `| ${about} | ${samsa} | ${mosquitto} | ${why} |`,
    ),
  )
})
