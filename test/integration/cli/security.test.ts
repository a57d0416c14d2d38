// `samsa user`, `samsa acl` and `samsa quota` against a node with an authorizer.

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { PassThrough, type Readable } from 'node:stream'
import { readSecret, secretOf } from '@samsa/cli/command/secret'
import { Cluster } from '@samsa/kafka-client/cluster'
import { callManagement } from '@samsa/kafka-client/queues/queues'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { type CliOptions, runSamsaAt, succeeded } from '../../support/cli/run-cli.ts'
import { startTestNode, type TestNode } from '../../support/node.ts'

vi.setConfig({ testTimeout: 120_000, hookTimeout: 120_000 })

let node: TestNode
let folder = ''

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'samsa-secrets-'))
  node = await startTestNode([
    'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users=User:ANONYMOUS',
  ])
})
afterAll(async () => {
  await node?.close()
  rmSync(folder, { recursive: true, force: true })
})

const run = (args: readonly string[], options: CliOptions = {}) =>
  runSamsaAt(node.port, args, options)

const samsa = async (args: readonly string[], options: CliOptions = {}) =>
  succeeded(await run(args, options), 'empty stderr').stdout

async function json(...args: string[]): Promise<unknown> {
  return JSON.parse(await samsa([...args, '--json']))
}

async function failing(...args: string[]): Promise<string> {
  const { code, stderr } = await run(args)
  expect(code).toBeGreaterThan(0)
  return stderr
}

describe('samsa user', () => {
  it('adds, lists and removes users, their passwords from a file or standard input', async () => {
    const file = join(folder, 'alice')
    writeFileSync(file, 'wonderland\nsecond line\n')
    const added = await samsa(['user', 'add', 'alice', '--password-file', file])
    expect(added).toBe('user alice can log in by SCRAM-SHA-512\n')
    const more = ['--mechanism', 'SCRAM-SHA-256', '--iterations', '4096']
    await samsa(['user', 'add', 'alice', ...more], { input: 'looking-glass\n' })
    await samsa(['user', 'add', 'bob'], { input: 'builder' })
    expect(await json('user', 'list')).toEqual([
      {
        name: 'alice',
        credentials: [
          { mechanism: 'SCRAM-SHA-256', iterations: 4096 },
          { mechanism: 'SCRAM-SHA-512', iterations: 8192 },
        ],
      },
      { name: 'bob', credentials: [{ mechanism: 'SCRAM-SHA-512', iterations: 8192 }] },
    ])
    await samsa(['user', 'remove', 'alice', '--mechanism', 'SCRAM-SHA-256'])
    expect(await samsa(['user', 'list'])).toMatch(
      /^USER +MECHANISM +ITERATIONS\nalice +SCRAM-SHA-512/,
    )
    expect(await samsa(['user', 'remove', 'alice', 'bob'])).toBe(
      'user alice: SCRAM-SHA-512 removed\nuser bob: SCRAM-SHA-512 removed\n',
    )
    expect(await json('user', 'list')).toEqual([])
    expect(await failing('user', 'remove', 'alice')).toContain('has no SCRAM password')
  })

  it("shows a user's settings, and leaves none to a later user in silence", async () => {
    await samsa(['user', 'add', 'carl'], { input: 'first' })
    const [bootstrap, { signal }] = [
      [{ host: '127.0.0.1', port: node.port }],
      new AbortController(),
    ]
    const cluster = new Cluster({ bootstrap, requestTimeoutMs: 60_000, signal })
    onTestFinished(() => cluster.close())
    const put = (path: string, body: object) => callManagement(cluster, 'PUT', `/api/${path}`, body)
    await put('user-limits/carl/max-channels', { value: 7 })
    await put('topic-permissions/%2F/carl', { exchange: 'amq.topic', write: '^a', read: '^b' })
    const shown = await samsa(['user', 'describe', 'carl'])
    expect(shown).toMatch(/password +- +SCRAM-SHA-512\nmax-channels +- +7\n/)
    expect(shown).toMatch(/topic permission +\/ +amq.topic: write \^a, read \^b/)

    expect((await run(['user', 'remove', 'carl'])).stderr).toContain('settings of carl stay')
    const again = await run(['user', 'add', 'carl'], { input: 'second' })
    expect(again.stderr).toContain('carl has settings already')
    await run(['user', 'remove', 'carl'])
    expect(await samsa(['user', 'remove', 'carl', '--settings'])).toContain('settings removed')
    expect(await failing('user', 'describe', 'carl')).toContain('no password and no settings')
  })

  it('refuses a password that is an argument, empty, unreadable or too long', async () => {
    expect(await failing('user', 'add', 'alice', 'secret')).toContain(
      "unexpected argument 'secret'",
    )
    expect(await failing('user', 'add', 'alice', '--password', 'secret')).toContain(
      'unknown option --password',
    )
    expect(await failing('user', 'add', 'alice')).toContain('holds no password')
    expect(
      await failing('user', 'add', 'alice', '--password-file', join(folder, 'none')),
    ).toContain('cannot be read')
    expect(() => secretOf('x'.repeat(5000), 'it')).toThrow('longer than')
  })

  it('refuses a principal in place of a user name', async () => {
    expect(await failing('user', 'add', 'User:alice')).toContain("write 'alice'")
  })

  it('prompts twice for the password on a terminal, without echo', async () => {
    const call = async (...typed: string[]) => {
      const stdin = Object.assign(new PassThrough(), { isTTY: true, setRawMode: () => {} })
      const stderr = new PassThrough()
      const signal = new AbortController().signal
      const io = { stdin: stdin as Readable, stdout: new PassThrough(), stderr, signal }
      const asked = readSecret({ ...io, stderrIsTerminal: true }, 'Password').catch(
        (error: Error) => error.message,
      )
      for (const text of typed) {
        stdin.write(text)
        await new Promise((resolve) => setImmediate(resolve))
      }
      const secret = await asked
      return { secret, shown: String(stderr.read(stderr.readableLength)) }
    }
    expect(await call('hux\u007Fnter\r', 'hunter\r')).toEqual({
      secret: 'hunter',
      shown: 'Password: \nPassword again: \n',
    })
    expect((await call('one\r', 'two\r')).secret).toBe('the two passwords are not the same')
    expect((await call('one\u0003')).secret).toBe('no password was given')
  })
})

describe('samsa acl', () => {
  const acl = (over: object) => ({
    resourceType: 'topic',
    resourceName: 'orders',
    patternType: 'literal',
    principal: 'User:alice',
    host: '*',
    operation: 'Read',
    permission: 'allow',
    ...over,
  })

  it('adds, lists and removes entries', async () => {
    const of = ['--principal', 'User:alice']
    const operations = ['--operation', 'Read', '--operation', 'describe-configs']
    expect(await samsa(['acl', 'add', ...of, '--topic', 'orders', ...operations])).toBe(
      'added: User:alice allow Read topic orders from *\n' +
        'added: User:alice allow DescribeConfigs topic orders from *\n',
    )
    const denied = ['--deny', '--host', '10.0.0.1', '--operation', 'All']
    await samsa(['acl', 'add', ...of, '--group', 'bill', '--prefixed', ...denied])
    await samsa(['acl', 'add', '--principal', 'User:*', '--on-cluster', '--operation', 'Describe'])
    const denial = { resourceType: 'group', resourceName: 'bill', patternType: 'prefixed' }
    expect(await json('acl', 'list', ...of)).toEqual([
      acl({ operation: 'DescribeConfigs' }),
      acl({}),
      acl({ ...denial, host: '10.0.0.1', operation: 'All', permission: 'deny' }),
    ])
    expect(await json('acl', 'list', '--topic', 'orders', '--operation', 'read')).toEqual([acl({})])
    expect(await samsa(['acl', 'list', '--on-cluster'])).toMatch(/User:\* .* kafka-cluster/)
    expect(await samsa(['acl', 'remove', ...of, '--topic', 'orders', '--operation', 'Read'])).toBe(
      'removed: User:alice allow Read topic orders from *\n',
    )
    expect(await failing('acl', 'remove', '--topic', 'none')).toContain('there is no such entry')
    await samsa(['acl', 'remove', '--all'])
    expect(await json('acl', 'list')).toEqual([])
  })

  it('refuses missing, conflicting and invalid options', async () => {
    expect(await failing('acl', 'add', '--topic', 'a', '--operation', 'Read')).toContain(
      'give --principal',
    )
    const add = (...args: string[]) => failing('acl', 'add', '--principal', 'User:a', ...args)
    expect(await add('--topic', 'a')).toContain('give an --operation')
    expect(await add('--topic', 'a', '--group', 'b', '--operation', 'Read')).toContain(
      'give one of',
    )
    expect(await add('--topic', 'a', '--operation', 'Reed')).toContain(
      "'Reed' is none of All, Read",
    )
    expect(await add('--on-cluster', '--prefixed', '--operation', 'All')).toContain('--prefixed is')
    // Not a topic operation, so the cluster rejects it.
    expect(await add('--topic', 'a', '--operation', 'ClusterAction')).toContain('Invalid operation')
    expect(await failing('acl', 'remove')).toContain('--all')
    expect(await failing('acl', 'remove', '--all', '--topic', 'a')).toContain('--all')
  })

  it.each([
    ['a pattern', ['--topic', 'shop.*'], 'write --topic shop. --prefixed'],
    ['a pattern of groups', ['--group', 'shop*'], 'write --group shop --prefixed'],
    ['no name', ['--topic', 'my shop'], 'write letters, digits'],
    ['the beginning *', ['--topic', '*', '--prefixed'], 'or * alone for every topic'],
    ['a host name', ['--topic', '*', '--host', 'localhost'], 'is not an IP address'],
    ['a user in small letters', ['--topic', '*', '--principal', 'user:a'], 'begins with User:'],
    ['a user alone', ['--topic', '*', '--principal', 'alice'], 'begins with User:'],
  ])('refuses a deny ACL that could never match: %s', async (_, args, fix) => {
    const who = args.includes('--principal') ? [] : ['--principal', 'User:a']
    const denial = ['--operation', 'All', '--deny', ...who, ...args]
    expect(await failing('acl', 'add', ...denial)).toContain(fix)
  })

  it('removes an ACL that can never match if another tool added it', async () => {
    const client = await node.connect()
    const creation = {
      resourceType: 2,
      resourceName: 'shop.*',
      resourcePatternType: 3,
      principal: 'user:a',
      host: '::1',
      operation: 3,
      permissionType: 2,
    }
    await client.send('createAcls', 3, { creations: [creation] })
    const names = ['--topic', 'shop.*', '--principal', 'user:a', '--host', '::1']
    const folder = mkdtempSync(join(tmpdir(), 'samsa-bundle-'))
    onTestFinished(() => rmSync(folder, { recursive: true }))
    const bundle = join(folder, 'report.json')
    const args = ['doctor', '--observe', '0', '--bundle', bundle]
    const { stdout: doctor } = await runSamsaAt(node.port, args)
    expect(doctor).toMatch(/1 denial matches no request[^]*user:a/)
    expect(readFileSync(bundle, 'utf8')).not.toContain('user:a')
    expect(await samsa(['acl', 'remove', ...names])).toContain('removed: user:a deny Read')
  })
})

describe('samsa quota', () => {
  it('sets, lists and removes quotas of users, clients, both, addresses and defaults', async () => {
    const user = ['--user', 'alice']
    expect(
      await samsa(['quota', 'set', ...user, 'producer_byte_rate=1MB', 'request_percentage=12.5']),
    ).toBe('quotas of user alice set\n')
    await samsa(['quota', 'set', ...user, '--default-client-id', 'consumer_byte_rate=2048'])
    await samsa(['quota', 'set', '--default-ip', 'connection_creation_rate=1000'])
    const ofUser = { producer_byte_rate: 1_000_000, request_percentage: 12.5 }
    const entity = { type: 'user', name: 'alice' }
    expect(await json('quota', 'list', ...user, '--strict')).toEqual([
      { entity: [entity], values: ofUser },
    ])
    expect(await json('quota', 'list', ...user)).toHaveLength(2)
    const rows = (await samsa(['quota', 'list'])).trimEnd().split('\n')
    expect(rows.map((row) => row.split(/ {2,}/))).toEqual([
      ['OF', 'QUOTA', 'VALUE'],
      ['default ip', 'connection_creation_rate', '1000'],
      ['user alice', 'producer_byte_rate', '1000000'],
      ['user alice', 'request_percentage', '12.5'],
      ['user alice, default client-id', 'consumer_byte_rate', '2048'],
    ])
    await samsa(['quota', 'remove', ...user, 'request_percentage'])
    await samsa(['quota', 'remove', ...user])
    expect(await json('quota', 'list', ...user)).toHaveLength(1)
    expect(await failing('quota', 'remove', ...user)).toContain('user alice has no quota')
    expect(
      await failing('quota', 'remove', ...user, '--default-client-id', 'request_percentage'),
    ).toContain('has no quota request_percentage')
  })

  it('refuses missing, conflicting and invalid entities and values', async () => {
    const set = (...args: string[]) => failing('quota', 'set', ...args)
    expect(await set('producer_byte_rate=1')).toContain('give --user')
    expect(await set('--user', 'a', '--default-user', 'producer_byte_rate=1')).toContain('exclude')
    expect(await set('--user', 'a', '--ip', '::1', 'producer_byte_rate=1')).toContain('stand alone')
    expect(await set('--user', 'User:a', 'producer_byte_rate=1')).toContain("write 'a'")
    expect(await set('--ip', 'localhost', 'connection_creation_rate=1')).toContain(
      'not an IP address',
    )
    expect(await set('--user', 'a', 'request_percentage=much')).toContain('is not a number')
    expect(await set('--user', 'a', 'shoe_size=44')).toContain('there is no quota shoe_size')
  })
})

it('samsa produce tells a user who may only read that it lacks Write on a topic', async () => {
  const own = await startTestNode([
    'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'allow.everyone.if.no.acl.found=true',
  ])
  onTestFinished(() => own.close())
  for (const line of [
    'topic create orders',
    'acl add --principal User:ANONYMOUS --topic * --operation read',
    'acl add --principal User:ANONYMOUS --on-cluster --operation describe',
  ]) {
    succeeded(await runSamsaAt(own.port, line.split(' ')))
  }
  const { stderr } = await runSamsaAt(own.port, ['produce', 'orders'], { input: 'x\n' })
  expect(stderr).toContain('TOPIC_AUTHORIZATION_FAILED: the user has Write on no topic')
})
