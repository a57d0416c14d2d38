// The Kubernetes examples can still be applied by the paths that releases have published.

import { lstatSync, readFileSync } from 'node:fs'
import { expect, it } from 'vitest'

const published = [
  'connect',
  'multi-zone',
  'production',
  'queues-and-schemas',
  'start',
  'three-brokers',
  'tiered',
  'shop/cluster',
  'shop/queues',
  'shop/schemas',
  'shop/topics',
  'shop/users',
]

it.each(published)('examples/%s.yaml is the file in examples/kubernetes', (name) => {
  const read = (folder: string) => readFileSync(`${folder}/${name}.yaml`, 'utf8')
  expect(read('examples')).toBe(read('examples/kubernetes'))
})

it('examples/shop is a folder, because kubectl does not follow a link to a folder', () => {
  expect(lstatSync('examples/shop').isDirectory()).toBe(true)
})
