// Commands that log in with OAUTHBEARER: tokens from an issuer and from a file, sessions that
// outlive their first token, and the errors without a token. The output contains no secret.

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { Connection } from '@samsa/kafka-client/connection'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { type CliOptions, runSamsa } from '../../support/cli/run-cli.ts'
import { startTestNode, type TestNode } from '../../support/node.ts'
import {
  type Issuer,
  jwksOf,
  type SigningKey,
  signed,
  signingKey,
  startIssuer,
} from '../../support/oauth/issuer.ts'
import { certificatePath } from '../../support/tls/certificates.ts'

const module = 'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule'
const handler = 'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler'
const folder = mkdtempSync(join(tmpdir(), 'samsa-bearer-'))
const trusted = `ssl.truststore.type=PEM ssl.truststore.location="${certificatePath('ca')}"`
let key: SigningKey
let issuer: Issuer
let node: TestNode

const token = (claims: Record<string, unknown> = {}) =>
  signed(key, { iss: 'https://us', aud: 'kafka', ...claims })

beforeAll(async () => {
  key = await signingKey('key')
  issuer = await startIssuer('https', await jwksOf([key]))
  issuer.grant({ id: 'me', secret: 'canary', lifetimeSeconds: 3600, token: () => token() })
  node = await startTestNode([
    'listeners=PLAINTEXT://127.0.0.1:0,SASL_SSL://127.0.0.1:0',
    'ssl.keystore.type=PEM',
    `ssl.keystore.location=${certificatePath('server')}`,
    'sasl.enabled.mechanisms=OAUTHBEARER',
    `samsa.sasl.oauthbearer.allowed.urls=${issuer.url}`,
    `sasl.oauthbearer.jwks.endpoint.url=${issuer.url}`,
    'sasl.oauthbearer.expected.issuer=https://us',
    'sasl.oauthbearer.expected.audience=kafka',
    `sasl.jaas.config=${module} required ${trusted};`,
    'connection.failed.authentication.delay.ms=1',
  ])
})
afterAll(async () => {
  await node?.close()
  await issuer?.close()
  rmSync(folder, { recursive: true, force: true })
})

let files = 0

function fileOf(text: string): string {
  const path = join(folder, String(files++))
  writeFileSync(path, text)
  return path
}

const urlKey = 'sasl.oauthbearer.token.endpoint.url'
const jaas = (options: string) => `sasl.jaas.config=${module} required ${trusted} ${options};`
const byIssuer = () => [`${urlKey}=${issuer.tokenUrl}`, jaas('clientId=me clientSecret=canary')]
const byFile = (text: string) => [`${urlKey}=${pathToFileURL(fileOf(text)).href}`]

function configOf(lines: readonly string[]): string {
  const all = [
    'security.protocol=SASL_SSL',
    'ssl.truststore.type=PEM',
    `ssl.truststore.location=${certificatePath('ca')}`,
    'sasl.mechanism=OAUTHBEARER',
    ...lines,
  ]
  return fileOf(all.join('\n'))
}

function run(args: readonly string[], lines: readonly string[], options: CliOptions = {}) {
  const bootstrap = `localhost:${node.portOf('SASL_SSL')}`
  const config = configOf(lines)
  return runSamsa([...args, '--bootstrap-server', bootstrap, '--command-config', config], options)
}

describe('samsa with OAUTHBEARER', () => {
  it('asks the issuer for one token, and uses it for every connection', async () => {
    const lines = [...byIssuer(), `sasl.login.callback.handler.class=${handler}`]
    expect(await run(['topic', 'create', 'mine'], lines)).toMatchObject({ code: 0, stderr: '' })
    const before = issuer.tokenRequests
    const records = { input: 'one\ntwo\n' }
    expect(await run(['produce', '--topic', 'mine', '--quiet'], lines, records)).toMatchObject({
      code: 0,
      stderr: '',
    })
    expect(issuer.tokenRequests).toBe(before + 1)
    const group = ['--group', 'mine', '--from-beginning', '--until-end', '--quiet']
    expect(await run(['consume', '--topic', 'mine', ...group], lines)).toMatchObject({
      code: 0,
      stdout: 'one\ntwo\n',
    })
    expect(issuer.tokenRequests).toBe(before + 2)
  })

  it("gives a mirror client credentials in librdkafka's names, but no file", async () => {
    const target = await startTestNode()
    onTestFinished(() => target.close())
    const here = (line: string) => runSamsa([...line.split(' '), '-b', `127.0.0.1:${target.port}`])
    const source = `--source localhost:${node.portOf('SASL_SSL')}`
    const create = (lines: readonly string[]) =>
      here(`mirror create east ${source} --source-config ${configOf(lines)} --execute`)
    const lines = [
      `${urlKey}=${issuer.tokenUrl}`,
      jaas('extension_logicalCluster=a'),
      ...['method=oidc', 'client.id=me', 'client.secret=canary'].map(
        (one) => `sasl.oauthbearer.${one}`,
      ),
    ]
    await run(['produce', '-t', 'mirrored'], lines, { input: 'one\n' })
    expect((await create(byFile(await token()))).stderr).toContain('an https: token endpoint')
    expect((await create([...lines, 'sasl.oauthbearer.extensions=auth=x'])).stderr).toContain(
      'extension',
    )
    expect(await create(lines)).toMatchObject({ code: 0 })
    await target.restart()
    await run(['produce', '-t', 'mirrored'], lines, { input: 'two\n' })
    const records = async () => (await here('consume -t mirrored -e')).stdout
    await expect.poll(records, { timeout: 60_000 }).toBe('one\ntwo\n')
    expect((await here('mirror status --json')).stdout).not.toContain('canary')
  }, 120_000)

  it('takes a token from a file', async () => {
    const response = await run(['topic', 'list'], byFile(`${await token()}\n`))
    expect(response).toMatchObject({ code: 0, stderr: '' })
  })

  it('re-authenticates on the same connection before the token expires', async () => {
    let tokens = 0
    const short = () => {
      tokens++
      // Token timestamps are whole seconds.
      return token({ exp: Math.floor(Date.now() / 1000) + 2 })
    }
    const connection = await Connection.open(
      { host: 'localhost', port: node.portOf('SASL_SSL') },
      {
        security: {
          tls: { ca: readFileSync(certificatePath('ca')) },
          logIn: { mechanism: 'OAUTHBEARER', token: short },
        },
      },
    )
    const call = () => connection.request('listGroups', {}, { timeoutMs: 10_000 })
    await vi.waitFor(
      async () => {
        // Requests made during re-authentication wait for it to finish.
        const responses = await Promise.all([call(), call(), call()])
        expect(responses.map(({ response }) => response.errorCode)).toEqual([0, 0, 0])
        expect(tokens).toBe(4)
      },
      { timeout: 25_000 },
    )
    connection.close()
  })

  it.each<[string, () => Promise<string[]> | string[], RegExp]>([
    [
      'a wrong secret',
      () => [`${urlKey}=${issuer.tokenUrl}`, jaas('clientId=me clientSecret=canary-2')],
      /localhost:\d+ gives no token: status 401: invalid_client/,
    ],
    [
      'an issuer that is not trusted',
      () => [
        `${urlKey}=${issuer.tokenUrl}`,
        'sasl.oauthbearer.client.credentials.client.id=me',
        'sasl.oauthbearer.client.credentials.client.secret=canary',
      ],
      /gives no token: .*certificate/,
    ],
    [
      'a token for others',
      async () => byFile(await token({ aud: 'canary' })),
      /does not let the bearer of the token in: .*invalid_token/,
    ],
    ['a file without a token', () => byFile('no canary'), /did not provide a valid token/],
    [
      'a file that is not there',
      () => [`${urlKey}=file:///nowhere/at-all`],
      /no token in \/nowhere/,
    ],
    ['no issuer', () => [], /set sasl\.oauthbearer\.token\.endpoint\.url/],
    ['no client', () => [`${urlKey}=${issuer.tokenUrl}`], /client credentials are missing/],
    ['an issuer in clear', () => [`${urlKey}=http://issuer/token`], /unprotected: use https:/],
    [
      'a class of its own',
      () => [...byIssuer(), 'sasl.login.callback.handler.class=org.example.Mine'],
      /cannot be a class of your own/,
    ],
    ['options that are cut off', () => ['sasl.jaas.config=a required b="canary'], /cannot be read/],
  ])('says what is wrong with %s', async (_, lines, message) => {
    const { code, stdout, stderr } = await run(['topic', 'list'], await lines())
    expect(code).toBeGreaterThan(0)
    expect(stderr).toMatch(message)
    expect(stderr.trimEnd().split('\n')).toHaveLength(1)
    expect(stdout + stderr).not.toContain('canary')
  })
})
