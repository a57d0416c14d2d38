// The console asks the cluster's schema registry with the rights of who is logged in.

import { listen } from '@samsa/console/listen'
import { Console } from '@samsa/console/server'
import { noSecurity } from '@samsa/kafka-client/security'
import { expect, it, onTestFinished } from 'vitest'
import { samsaOutput } from '../../support/cli/run-cli.ts'
import { startTestNode } from '../../support/node.ts'

const host = '127.0.0.1'

it('decodes pages and downloads only for who may read the schema, whoever has loaded it', async () => {
  const node = await startTestNode([
    `listeners=PLAINTEXT://${host}:0,SASL_PLAINTEXT://${host}:0`,
    'sasl.enabled.mechanisms=SCRAM-SHA-256',
    'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users=User:ANONYMOUS',
  ])
  onTestFinished(() => node.close())
  const samsa = (line: string, input = '') => samsaOutput(node.port, line.split(' '), { input })
  await samsa('topic create sales')
  await samsa('schema register size - --type avro', '{"type":"enum","name":"S","symbols":["HUGE"]}')
  await samsa('produce sales --value-schema size', '"HUGE"')
  await samsa('acl add --principal User:* --topic sales --operation Read')
  await samsa('acl add --principal User:ann --topic /subject/size --operation Describe')
  const options = {
    bootstrap: [{ host, port: node.portOf('SASL_PLAINTEXT') }],
    requestTimeoutMs: 30_000,
    signal: new AbortController().signal,
    security: noSecurity,
    mechanism: 'SCRAM-SHA-256',
    isReadOnly: true,
    registry: 'cluster',
    names: new Set<string>(),
    isSecure: false,
    onError: console.error,
    onAudit: () => {},
  } as const
  const running = await listen({ host, port: 0 }, async () => new Console(options))
  onTestFinished(() => running.close())
  const api = `http://${host}:${running.port}/api`
  const logIn = async (user: string) => {
    const password = 'a long password'
    await samsa(`user add ${user} --mechanism SCRAM-SHA-256`, password)
    const { headers } = await fetch(`${api}/session`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ user, password }),
    })
    const cookie = headers.get('set-cookie')?.split(';')[0] ?? ''
    const get = async (path: string) => (await fetch(api + path, { headers: { cookie } })).text()
    return async (path: string, body?: object) => {
      if (body === undefined) return await get(path)
      const { token } = JSON.parse(await get('/session'))
      const sent = { cookie, 'content-type': 'application/json', 'x-samsa-token': token }
      const request = { method: 'POST', headers: sent, body: JSON.stringify(body) }
      return await (await fetch(api + path, request)).text()
    }
  }
  const [ann, bob] = [await logIn('ann'), await logIn('bob')]
  expect([await ann('/schemas'), await bob('/schemas')]).toEqual(['["size"]', '[]'])
  for (const path of ['/schemas/size', '/topics/sales/record?partition=0&offset=0']) {
    expect(await ann(path)).toContain('HUGE')
    expect(await bob(path)).toContain('refuses')
  }
  const download = ['/topics/sales/lines', { places: [{ partition: 0, offset: 0 }] }] as const
  expect(JSON.parse(await ann(...download))).toMatchObject({ valueJson: 'HUGE' })
  expect(JSON.parse(await bob(...download))).not.toHaveProperty('valueJson')
})
