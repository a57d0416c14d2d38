// Credentials of grpc-js that a program gives to `connect`.

import { Client, credentials, Server, ServerCredentials, status } from '@grpc/grpc-js'
import { callUnary } from '@samsa/proto/grpc/calls'
import { Storage } from '@samsa/proto/grpc/gen/storage'
import { makeAuthority, makeLeaf } from '@samsa/proto/key-stores/issue'
import { expect, it, onTestFinished } from 'vitest'
import { Security } from '../../../client/security.ts'

it.each([
  ['127.0.0.1', { code: status.UNIMPLEMENTED }],
  ['192.0.2.1', { code: status.UNAVAILABLE, details: expect.stringContaining('altnames') }],
])('check a certificate for %s against the IP address of the broker', async (host, outcome) => {
  const validity = { fromMs: Date.now(), untilMs: Date.now() + 86_400_000 }
  const authority = { ...(await makeAuthority('cluster', validity)), ...validity }
  const leaf = await makeLeaf(authority, { commonName: 'broker', hosts: [host], ...validity })
  const keys = { private_key: Buffer.from(leaf.key), cert_chain: Buffer.from(leaf.certificate) }
  const server = new Server()
  onTestFinished(() => server.forceShutdown())
  const port = await new Promise<number>((resolve) => {
    const served = ServerCredentials.createSsl(null, [keys])
    server.bindAsync('127.0.0.1:0', served, (_, bound) => resolve(bound))
  })
  const trusting = credentials.createSsl(Buffer.from(authority.certificate))
  const client = new Client(`127.0.0.1:${port}`, new Security({ credentials: trusting }).channel)
  onTestFinished(() => client.close())
  const call = callUnary(client, Storage.describeTopics, {}, { timeoutMs: 10_000 })
  await expect(call).rejects.toMatchObject(outcome)
})
