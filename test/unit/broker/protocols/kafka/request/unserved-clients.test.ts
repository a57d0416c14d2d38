// Reporting of clients that send unsupported requests, and its limits.

import type { Connection } from '@samsa/broker/network/connection'
import { UnservedRequestError } from '@samsa/broker/protocols/kafka/request/dispatcher'
import { UnservedClients } from '@samsa/broker/protocols/kafka/request/unserved-clients'
import { expect, it } from 'vitest'

it('logs each client once at info level, and at most 1,000 clients', () => {
  const told: object[] = []
  const repeated: object[] = []
  const clients = new UnservedClients({
    info: (fields) => told.push(fields),
    debug: (fields) => repeated.push(fields),
    warn() {},
    error() {},
  })
  const connection = { remoteHost: '10.0.0.7', client: null } as Connection
  const report = (clientId: string) =>
    clients.report(connection, new UnservedRequestError('Fetch version 2', clientId, 'Update it.'))
  report('old')
  report('old')
  const hint = 'Update it.'
  const request = 'Fetch version 2'
  expect(told).toEqual([{ remoteHost: '10.0.0.7', clientId: 'old', client: null, request, hint }])
  expect(repeated).toEqual(told)
  for (let index = 0; index < 5_000; index++) report(`made-up-${index}`)
  expect(told).toHaveLength(1_000)
})
