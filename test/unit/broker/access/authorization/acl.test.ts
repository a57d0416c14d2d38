// Which topic configs need the right to write to another topic.

import { topicWrittenBy } from '@samsa/broker/access/authorization/acl'
import { catalog } from '@samsa/broker/features/table'
import { expect, it } from 'vitest'

it.each([
  ['delivery.questions.topic', 'questions', 'questions'],
  ['delivery.questions.topic', '__rocketmq_checks', null],
  ['delivery.target', '__rocketmq_checks', '__rocketmq_checks'],
])('%s=%s needs the right on %s', (name, value, topic) => {
  expect(topicWrittenBy('orders', { name, value }, catalog.internalTopics)).toBe(topic)
})
