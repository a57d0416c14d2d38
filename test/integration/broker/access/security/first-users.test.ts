// Creating the first user of a cluster that requires authentication.

import { afterAll, beforeAll, expect, it } from 'vitest'
import { KafkaClient } from '../../../../support/kafka-client.ts'
import { startTestNode, type TestNode } from '../../../../support/node.ts'
import { logInByScram } from '../../../../support/scram-client.ts'

let node: TestNode

beforeAll(async () => {
  node = await startTestNode([
    'listeners=SASL_PLAINTEXT://127.0.0.1:0',
    'sasl.enabled.mechanisms=SCRAM-SHA-256,SCRAM-SHA-512',
    'samsa.bootstrap.scram=SCRAM-SHA-512=[name=other,password=x],' +
      'SCRAM-SHA-256=[name=admin,password="a=b",iterations=4096]',
    'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users=User:admin',
    'connection.failed.authentication.delay.ms=10',
  ])
})
afterAll(() => node.close())

it('the users of samsa.bootstrap.scram exist and can log in, also after a restart', async () => {
  for (const life of ['first', 'second']) {
    const client = await KafkaClient.connect({ port: node.portOf('SASL_PLAINTEXT') })
    const { errorCode } = await logInByScram(client, { name: 'admin', password: 'a=b' })
    expect([life, errorCode]).toEqual([life, 0])
    const { results } = await client.send('describeUserScramCredentials', 0, { users: null })
    expect(results.map(({ user }) => user).sort()).toEqual(['admin', 'other'])
    await client.close()
    if (life === 'first') await node.restart()
  }
})
