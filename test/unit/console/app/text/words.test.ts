// The page's texts for retention, offset changes and principals.

import { effectOf, retentionText, userOf } from '@samsa/console/app/text/words'
import { expect, it } from 'vitest'

it.each([
  ['604800000', '-1', '7 days'],
  ['86400000', '-1', '24 h'],
  ['60000', '-1', '1 min'],
  ['0', '-1', '0 s'],
  ['-1', '0', '0 B'],
  ['3600000', '1000000', '1 h or 1 MB'],
  ['-1', '-1', 'infinite'],
  ['9223372036854775807', '-1', 'infinite'],
])('describes retention.ms=%s and retention.bytes=%s as %s', (ms, bytes, text) => {
  expect(retentionText({ policy: 'delete', ms, bytes })).toBe(text)
})

it.each([
  [5, 5, 'Nothing would change.'],
  [5, 3, '2 messages will be consumed again.'],
  [5, 9, '4 messages will be skipped.'],
  [null, 9, '1 partition will get a first offset.'],
])('describes an offset change from %s to %s as: %s', (from, to, text) => {
  expect(effectOf([{ topic: 'orders', partition: 0, from, to }])).toBe(text)
})

it('keeps the type of a principal whose name has a colon, which would be read as a type', () => {
  const principals = ['User:billing', 'User:spiffe://shop/billing', 'Group:staff']
  expect(principals.map(userOf)).toEqual(['billing', 'User:spiffe://shop/billing', 'Group:staff'])
})
