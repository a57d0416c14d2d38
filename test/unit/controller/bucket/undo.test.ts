// Which changes of configs save a version of a topic, given the files of the brokers.

import { withVersions } from '@samsa/controller/bucket/undo'
import { incrementalAlterConfigs } from '@samsa/controller/configs'
import { emptyImage } from '@samsa/controller/image/draft'
import { createTopics } from '@samsa/controller/topics'
import { expect, it } from 'vitest'
import {
  applied,
  decideContext,
  imageWith,
  newTopic,
} from '../../../support/controller/controllers.ts'

/**
 * `files`: each broker's retention.ms; null for one that does not tell. A change is
 * `RESOURCE NAME VALUE` for the topic `t`, the `cluster` or a broker; without a value it deletes.
 * Returns the cause of the version that the last change saves.
 */
function causeAfter(files: readonly (number | null)[], changes: readonly string[]) {
  const context = decideContext()
  const brokers = files.map((ms, id) => {
    const defaults = {
      'retention.ms': `${ms}`,
      'retention.bytes': '-1',
      'cleanup.policy': 'delete',
    }
    const logDefaults = Object.entries(defaults).map(([name, value]) => ({ name, value }))
    return ms === null ? { id } : { id, logDefaults }
  })
  let image = applied(imageWith(brokers), [
    { type: 'backup', ...emptyImage.backup, token: 'claim' },
  ])
  const topics = [newTopic('t')]
  image = applied(image, createTopics(image, { topics, validateOnly: false }, context).records)
  let cause: string | undefined
  for (const change of changes) {
    const [who = '', config = '', value = null] = change.split(' ')
    const isTopic = who === 't'
    const resource = {
      type: isTopic ? 'topic' : 'broker',
      name: who === 'cluster' ? '' : who,
      changes: [{ name: isTopic ? config : `log.${config}`, operation: 'set', value }],
    } as const
    const request = { resources: [resource], validateOnly: false }
    const decision = incrementalAlterConfigs(image, request, context)
    const { records } = withVersions(image, decision, context, 1)
    cause = records.find((one) => one.type === 'deletedTopic')?.cause
    image = applied(image, records)
  }
  return cause
}

it.each([
  [[7, 7], ['cluster retention.ms 14']],
  [[7, 10], ['t retention.ms 14']],
  [[7], ['t retention.ms 7']],
  [[7], ['t retention.ms 1', 't retention.ms']],
  [[7], ['t cleanup.policy delete']],
  [[7], ['0 retention.ms 14']],
  [[7], ['t retention.ms 3', 'cluster retention.ms 1']],
  [[null], ['t retention.ms -1']],
])('saves none with files of %j after %j', (files, changes) => {
  expect(causeAfter(files, changes)).toBeUndefined()
})

it.each([
  [[7], ['cluster retention.ms 6']],
  [[7], ['t retention.bytes 1000']],
  [[7], ['t retention.ms 14', 't retention.ms']],
  [[7], ['cluster retention.ms 30', 't retention.ms 14']],
  // One broker is enough, and so is one that does not tell.
  [[7, 30], ['cluster retention.ms 14']],
  [[7, -1], ['t retention.ms 14']],
  [[7, null], ['cluster retention.ms 14']],
  [
    [7, 7],
    ['1 retention.ms 30', 't retention.ms 14'],
  ],
  [[7, 7], ['1 retention.ms 1']],
  // The file has changed along with the default, or is about to.
  [[1], ['cluster retention.ms 1']],
  [[30], ['cluster retention.ms 14', 'cluster retention.ms']],
])('saves one with files of %j after %j', (files, changes) => {
  expect(causeAfter(files, changes)).toBe('retention')
})
