// What an import makes of Kafka's configs.

import { adapted } from '@samsa/broker/import/kafka-metadata'
import { configRecord } from '@samsa/controller/configs'
import { imageAfter } from '@samsa/controller/image/advance'
import { emptyImage } from '@samsa/controller/image/draft'
import { expect, it } from 'vitest'
import { loadBrokerConfig } from '../../../support/broker-config.ts'

it.each([[[]], [['samsa.bucket=s3://ours']]])('refuses a tiered topic, with %j', (overrides) => {
  const text = 'node.id=1\nprocess.roles=broker,controller\nlisteners=PLAINTEXT://127.0.0.1:9092'
  const { config } = loadBrokerConfig({ text, overrides })
  const tiered = configRecord({ type: 'topic', name: 't' }, 'remote.storage.enable', 'true')
  expect(() => adapted(imageAfter(emptyImage, [tiered]), 'id', config)).toThrow(/samsa mirror/)
})
