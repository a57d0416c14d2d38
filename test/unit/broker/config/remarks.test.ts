// Warnings about configurations that are valid, but hardly meant.

import { expect, it } from 'vitest'
import { loadBrokerConfig } from '../../../support/broker-config.ts'

const text = `node.id=1
process.roles=broker,controller
listeners=PLAINTEXT://127.0.0.1:9092`

it('warns of a super user whose type no client has', () => {
  const { warnings } = loadBrokerConfig({ text, overrides: ['super.users=User:ann; user:root'] })
  expect(warnings).toEqual([expect.stringMatching(/user:root, .* write User:root$/)])
})
