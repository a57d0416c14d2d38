// samsa.bootstrap.scram, a setting that contains passwords.

import { expect, it } from 'vitest'
import { readFirstUsers } from '../../../../broker/config/first-users.ts'

it('parses users in the format of kafka-storage.sh', () => {
  const text =
    'SCRAM-SHA-512=[name=admin,password="p=w"], SCRAM-SHA-256=[iterations=4096,name=b,password=c]'
  expect(readFirstUsers(text)).toEqual([
    { mechanism: 'SCRAM-SHA-512', name: 'admin', password: 'p=w', iterations: 8192 },
    { mechanism: 'SCRAM-SHA-256', name: 'b', password: 'c', iterations: 4096 },
  ])
  expect(readFirstUsers('')).toEqual([])
})

it.each([
  'admin=secret',
  'SCRAM-SHA-1=[name=a,password=secret]',
  'SCRAM-SHA-512=[name=a,password=secret',
  'SCRAM-SHA-512=[name=a]',
  'SCRAM-SHA-512=[name=a,password=secret,salt=b]',
  'SCRAM-SHA-512=[name=a,password=secret,iterations=1]',
  'SCRAM-SHA-512=[name=a,password=secret] SCRAM-SHA-512=[name=b,password=secret]',
])('refuses %s, and shows no password', (text) => {
  expect(() => readFirstUsers(text)).toThrow(/samsa\.bootstrap\.scram/)
  expect(() => readFirstUsers(text)).not.toThrow(/secret/)
})
