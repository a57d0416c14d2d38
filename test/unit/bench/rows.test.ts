// Which rows share their nodes, in which order, and which of them the naive relay runs.

import { expect, it } from 'vitest'
import { groupsOf, isRunBy, rowNames } from '../../../bench/rows.ts'

it('starts each setup once: idle first, steady loads when warm, the kill last', () => {
  const groups = groupsOf([
    'cluster-kill',
    'cluster-steady-many',
    'cluster-steady-1000',
    'cluster-steady-200-tls',
    'cluster-steady-5000',
    'cluster-durable',
    'steady-1000',
    'idle',
  ])
  expect(groups).toEqual([
    { setup: { nodes: 1, hasTls: false }, names: ['idle', 'steady-1000'] },
    {
      setup: { nodes: 3, hasTls: false },
      names: [
        'cluster-durable',
        'cluster-steady-5000',
        'cluster-steady-1000',
        'cluster-steady-many',
        'cluster-kill',
      ],
    },
    { setup: { nodes: 3, hasTls: true }, names: ['cluster-steady-200-tls'] },
  ])
})

it('gives the relay the steady loads of one producer without TLS', () => {
  expect(rowNames.filter((name) => isRunBy(name, 'relay')).sort()).toEqual([
    'cluster-steady-1000',
    'cluster-steady-5000',
    'steady-1000',
    'steady-5000',
  ])
})
