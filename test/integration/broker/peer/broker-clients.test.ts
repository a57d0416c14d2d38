// The connections to other brokers end with the node.

import { BrokerClients } from '@samsa/broker/peer/broker-clients'
import { GrpcServer } from '@samsa/broker/peer/grpc-server'
import { grpcListenerName } from '@samsa/controller/image'
import { emptyImage } from '@samsa/controller/image/draft'
import { plainCredentials } from '@samsa/proto/grpc/credentials'
import { expect, it, onTestFinished } from 'vitest'
import { registration } from '../../../support/controller/controllers.ts'

it('opens no connection after it was closed', async () => {
  const server = new GrpcServer()
  const port = await server.start({ host: '127.0.0.1', port: 0 })
  onTestFinished(() => server.close(0))
  const endpoints = [{ listener: grpcListenerName, host: '127.0.0.1', port }]
  const brokers = new Map([[2, { ...registration(), id: 2, endpoints } as never]])
  const clients = new BrokerClients(() => ({ ...emptyImage, brokers }), plainCredentials)
  expect(clients.of(2)).toBe(clients.of(2))
  clients.close()
  expect(() => clients.of(2)).toThrow(
    expect.objectContaining({ kafkaError: 'BROKER_NOT_AVAILABLE' }),
  )
})
