// The data of jobs that other producers have written.

import { expect, it } from 'vitest'
import { jsonCodec } from '../../../../client/jobs/job.ts'

it('reads JSON after a byte order mark', () => {
  expect(jsonCodec().decode(Buffer.from('\uFEFF{"name":"Zoë"}'))).toEqual({ name: 'Zoë' })
})

it('refuses JSON in another encoding instead of replacing its characters', () => {
  expect(() => jsonCodec().decode(Buffer.from('{"name":"Zoë"}', 'latin1'))).toThrow('not UTF-8')
})
