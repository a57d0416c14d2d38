// The configs of a new topic, from the fields and lines of its form.

import { configsOf } from '@samsa/console/app/text/configs'
import { expect, it } from 'vitest'

it('takes the fields that are set, and each line up to its first equals sign as a name', () => {
  expect(configsOf({ 'retention.ms': ' 7d', 'retention.bytes': '' }, '\n a = b=c \nd=\n')).toEqual([
    { name: 'retention.ms', value: '7d' },
    { name: 'a', value: 'b=c' },
    { name: 'd', value: '' },
  ])
})

it('names a line without a name, and a config that is set twice', () => {
  expect(configsOf({}, 'compact')).toBe('“compact” is not name=value.')
  expect(configsOf({ 'retention.ms': '7d' }, 'retention.ms=1d')).toBe('retention.ms is set twice.')
})
