// Removal of members of a consumer group that miss their deadlines.

import { expect, it } from 'vitest'
import { appendBytesMax } from '../../../../../../broker/coordinator/limits.ts'
import { TestMember } from '../../../../../support/consumer-member.ts'
import { GroupDriver } from '../../../../../support/group-driver.ts'

it('members that time out together are removed in writes within the append size limit', () => {
  const driver = new GroupDriver()
  for (let index = 0; index < 40; index++) {
    new TestMember(driver, `${index}`.padEnd(10_000, 'x'), { topics: ['t'] }).beat()
  }
  driver.holdWrites = true
  driver.advance(45_000)
  const sizes = driver.held.map(({ records }) =>
    records.reduce((bytes, { key }) => bytes + key.length, 0),
  )
  expect(Math.max(...sizes)).toBeLessThanOrEqual(appendBytesMax)
  expect(driver.shard.state.groups.get('g')?.state).toBe('Empty')
})
