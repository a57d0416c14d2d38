// The commands as users of rpk and kcat type them, on a terminal and in a script.

import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { type CliOptions, runSamsaAt, succeeded } from '../../support/cli/run-cli.ts'
import { startTestNode, type TestNode } from '../../support/node.ts'

const waitTimeoutMs = 20_000

let node: TestNode

beforeAll(async () => {
  node = await startTestNode([
    'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users=User:ANONYMOUS',
  ])
})
afterAll(() => node?.close())

const run = (line: string, options: CliOptions = {}) =>
  runSamsaAt(node.port, line.split(' '), { env: { NO_COLOR: '1' }, ...options })
const samsa = async (line: string, options?: CliOptions) =>
  succeeded(await run(line, options)).stdout
const terminal = { isTerminal: true }
const cellsOf = (table: string) =>
  table
    .trim()
    .split('\n')
    .map((line) => line.split(/ +/))

describe('lists', () => {
  beforeAll(async () => {
    await samsa('topic create listed -p 3')
    await samsa('produce -t listed -p 0', { input: 'a\nb\nc\n' })
    await samsa('produce -t listed -p 1', { input: 'd\ne\n' })
    await samsa('group reset behind --topic listed --to 1')
    await samsa('group reset level --topic listed --to latest')
  })

  it('of topics have partitions and replicas on a terminal, and only names in a pipe', async () => {
    const table = await samsa('topic ls list*', terminal)
    expect(cellsOf(table)).toEqual([
      ['TOPIC', 'PARTITIONS', 'REPLICAS'],
      ['listed', '3', '1'],
    ])
    expect(await samsa('topic ls list* -l')).toBe(table)
    expect(await samsa('topic ls list*', { ...terminal, isPiped: true })).toBe('listed\n')
    expect(JSON.parse(await samsa('topic ls list* -l --json'))).toMatchObject([{ replicas: 1 }])
  })

  it('of groups have the lag on a terminal, and no such column in a pipe', async () => {
    const table = await samsa('group ls', terminal)
    expect(cellsOf(table).map((row) => [row[0], row[5]])).toEqual([
      ['GROUP', 'LAG'],
      ['behind', '3'],
      ['level', '0'],
    ])
    expect(cellsOf(await samsa('group ls'))).toEqual(cellsOf(table).map((row) => row.slice(0, 5)))
    expect(JSON.parse(await samsa('group ls -l --json'))).toMatchObject([{ lag: 3 }, { lag: 0 }])
    expect(await samsa('group ls --json', terminal)).not.toContain('lag')
  })
})

it('a lag that leaves out partitions without a commit is shown as a lower bound', async () => {
  await samsa('topic create halves -p 2')
  await samsa('produce halves -p 0', { input: 'a\nb\n' })
  await samsa('produce halves -p 1', { input: 'c\nd\ne\n' })
  await samsa('group reset half --topic halves --to 1')
  await samsa('group delete half --topic halves --partitions 1')
  expect(await samsa('group ls hal* -l')).toMatch(/^half .* 1\+$/m)
  const partial = [{ lag: 1, isLagPartial: true }]
  expect(JSON.parse(await samsa('group ls hal* -l --json'))).toMatchObject(partial)
  expect(JSON.parse(await samsa('group describe half --json'))).toMatchObject(partial)
  expect((await run('group describe half')).stderr).toMatch(/at least 1: .* 3 records in 1 part/)
  expect((await run('group delete half')).stderr).toMatch(
    /warning: The next consumers get \d+ fini/,
  )
})

describe('consume', () => {
  beforeAll(async () => {
    await samsa('produce letters -K : -k other -H a:b -z gzip -q', { input: 'k:one\n' })
    await samsa('produce letters -k other', { input: 'two\n' })
  })

  it.each([
    ['consume letters -e -q', 'one\ntwo\n'],
    ['consume -t letters -eq -K : -D ,', 'k:one,other:two,'],
    ['topic consume letters -n 1 -q', 'one\n'],
    ['consume letters -e -q -o -1', 'two\n'],
    ['consume -t letters -n 1 -q -o start -f %h/%v', 'a:b/one'],
    ['consume --topic letters --until-end -q', ''],
    ['consume -t letters -o :end -q', 'one\ntwo\n'],
    ['consume -t letters -o 0:1 -q', 'one\n'],
    ['consume letters -n 1 -q -f json', expect.stringContaining('"value":"one"')],
  ])('%s', async (line, stdout) => {
    expect(await run(line)).toMatchObject({ code: 0, stdout, stderr: '' })
  })

  it('goes on from the offsets of its group', async () => {
    expect(await samsa('consume letters -g readers -n 1')).toBe('one\n')
    expect(await samsa('consume letters -g readers -e')).toBe('two\n')
  })

  it('says on a terminal that it skips what is there', async () => {
    const line = 'consume -t letters --until-end'
    expect((await run(line, terminal)).stderr).toContain('reading only new records')
    expect((await run(line)).stderr).not.toContain('reading only new records')
  })
})

describe('produce', () => {
  it.each(['-H nameless', 'no-such-file'])('makes no topic after the mistake %s', async (wrong) => {
    expect((await run(`produce unmade ${wrong}`)).code).not.toBe(0)
    expect(await samsa('topic ls unmade')).toBe('')
  })

  it('says when it has made a topic, and which one may have been meant', async () => {
    const said = async (topic: string) => (await run(`produce ${topic}`, { input: 'a\n' })).stderr
    expect(await said('invoices')).toMatch(
      /^topic invoices created, with 1 partition and 1 replica\n/,
    )
    expect(await said('invoices')).toMatch(/^sent 1 record/)
    expect(await said('invoces')).toContain("1 replica; did you mean 'invoices'?\n")
    await said('series-1')
    expect(await said('series-2')).not.toContain('did you mean')
  })
})

describe('a mistyped name', () => {
  beforeAll(async () => {
    await samsa('topic create payments')
    await samsa('group reset billing --topic payments --to earliest')
  })

  it.concurrent.each([
    ['consume paymnets -e', 'payments'],
    ['topic describe PAYMENTS', 'payments'],
    ['topic delete payment', 'payments'],
    ['topic alter payment --partitions 2', 'payments'],
    ['topic trim payment --before end', 'payments'],
    ['config get --topic payment', 'payments'],
    ['partition reassign payment', 'payments'],
    ['partition elect payment', 'payments'],
    ['group describe biling', 'billing'],
    ['topic create other -c retension.ms=1d', 'retention.ms'],
    ['topic alter payments --config log.retention.ms=1d', 'retention.ms'],
    ['config get --topic payments cleanup-policy', 'cleanup.policy'],
    ['config set --all-brokers retention.ms=1d', 'log.retention.ms'],
    ['config set --client-metrics all intervall.ms=1000', 'interval.ms'],
    ['group alter billing --config consumer.sesion.timeout.ms=50s', 'consumer.session.timeout.ms'],
  ])('gets a suggestion: %s', async (line, meant) => {
    const { code, stderr } = await run(line)
    expect(stderr).toContain(`; did you mean '${meant}'?\n`)
    expect(code).toBe(1)
  })

  it('keeps the general advice if no name is like it', async () => {
    expect((await run('topic describe nothing-like-it')).stderr).toContain("'samsa topic list'")
  })
})

describe('patterns', () => {
  it('choose the topics to alter, and none is changed if one cannot be', async () => {
    await samsa('topic create logs-a -p 1')
    await samsa('topic create logs-b logs -p 3')
    const refused = await run('topic alter logs-* -p 2 -c retention.ms=9d')
    expect(refused.stderr).toContain('nothing was changed: topic logs-b has 3 partitions')
    expect(await samsa('config get --topic logs-a')).not.toContain('777600000')

    const changed = await samsa('topic alter logs-* -p 3 -c retention.ms=9d')
    expect(changed).toBe('topic logs-a changed\ntopic logs-b changed\n')
    expect(await samsa('topic ls -l logs-a')).toMatch(/logs-a +3/)
    expect(await samsa('config get --topic logs-b')).toContain('777600000')
    expect(await samsa('config get --topic logs')).not.toContain('777600000')
    const json = async (name: string) =>
      JSON.parse(await samsa(`topic alter ${name} -c retention.ms=8d -J`))
    expect(await json('logs-?')).toMatchObject([{ name: 'logs-a' }, { name: 'logs-b' }])
    expect(await json('logs-a')).toMatchObject({ name: 'logs-a', partitions: null })
  })

  it('choose the topics to delete, but no internal one', async () => {
    await samsa('topic create tmp-a tmp-b tmp my_offsets')
    await samsa('group reset makes-offsets --topic tmp --to earliest')
    expect(await samsa('topic delete *_offsets --dry-run')).toBe(
      'topic my_offsets would be deleted\n',
    )
    expect((await run('topic delete tmp-.*')).stderr).toContain('* is any text')
    expect(await samsa('topic rm tmp-*')).toBe('topic tmp-a deleted\ntopic tmp-b deleted\n')
    expect(await samsa('topic ls tmp* my_*')).toBe('my_offsets\ntmp\n')
    expect(await run('topic delete tmp-*')).toMatchObject({ code: 1 })
    expect(await run('topic delete tmp-* --if-exists')).toMatchObject({ code: 0, stdout: '' })
  })
})

describe('a config to reset', () => {
  it('gets a warning if its name is mistyped', async () => {
    await samsa('topic create reset')
    const { stderr } = await run('topic alter reset --delete-config retension.ms')
    expect(stderr).toContain("there is no config retension.ms; did you mean 'retention.ms'?")
    expect((await run('topic alter reset --delete-config retention.ms')).stderr).toBe('')
  })
})

describe('what destroys data', () => {
  const delayed = ['topic create @ -c queue.enable=true', 'produce @ --delay 1d --delay-id x']
  const read = ['produce @', 'group reset @ --topic @ --to earliest']

  // Each case: the command, what it says, what it needs, and a command that shows the change.
  it.each([
    ['topic delete @*', 'deletes topic @ with all records: 2.', ['produce @'], 'topic ls'],
    ['topic trim @ --before end', 'up to 2 records of topic @', ['produce @'], 'consume @ -e'],
    [
      'topic alter @ -c cleanup.policy=compact',
      'each key in topic @: 2 of its 2 records',
      ['produce @'],
      'config get --topic @',
    ],
    ['topic held @ --cancel x', "waits as 'x' in @", delayed, 'topic held @'],
    ['produce @ --cancel x', "waits as 'x' in @", delayed, 'topic held @'],
    ['group delete @', 'deletes group @ with all offsets', read, 'group ls'],
    ['group rm @', 'of topic @ again, or skip 2 waiting records', read, 'group ls'],
    ['group delete @ --topic @', 'offsets of group @ in topic @', read, 'group ls -l'],
    ['group reset @ --to latest', 'skips 2 records, and reads 0', read, 'group describe @'],
    ['user remove @', 'passwords of user @', ['user add @'], 'user ls'],
    [
      'acl remove --topic @',
      'User:a allow',
      ['acl add --principal User:a --topic @ --operation Read'],
      'acl ls',
    ],
  ])('asks first on a terminal: %s', async (line, says, setUp, shows) => {
    const own = line.replaceAll(/\W/g, '')
    const filled = (text: string) => text.replaceAll('@', own)
    for (const step of setUp) await samsa(filled(step), { input: 'a\nb\n' })
    const before = await samsa(filled(shows))

    const refused = await run(filled(line), { ...terminal, input: 'n\n' })
    expect(refused.stderr).toContain(filled(says))
    expect(refused.stderr).toContain(`Go on, at 127.0.0.1:${node.port}? [y/N] `)
    expect(refused.code).toBe(1)
    expect(await samsa(filled(shows))).toBe(before)

    await samsa(filled(line), { ...terminal, input: 'y\n' })
    await expect.poll(() => samsa(filled(shows)), { timeout: waitTimeoutMs }).not.toBe(before)
  })

  it.each([
    ['without a terminal', '', {}],
    ['into a pipe', '', { ...terminal, isPiped: true }],
    ['with -y', ' -y', terminal],
  ])('does not ask %s', async (_, option, options) => {
    await samsa('topic create unasked')
    const result = await run(`topic delete unasked${option}`, options)
    expect(result).toMatchObject({ code: 0, stdout: 'topic unasked deleted\n', stderr: '' })
  })

  it('takes the end of the input for a no', async () => {
    await samsa('topic create spared')
    expect((await run('topic delete spared', terminal)).stderr).toContain('nothing was changed')
    expect(await samsa('topic ls spared')).toBe('spared\n')
  })
})

it('prints no control character of a name, and no line that a name has forged', async () => {
  const odd = 'odd\x1b[2J\x9b2J\nforged'
  const args = (line: string) => line.split(' ').map((word) => word.replace('@', odd))
  await samsa('topic create named')
  succeeded(await runSamsaAt(node.port, args('group reset @ --topic named --to 0')))
  for (const line of [
    'group ls',
    'group ls -l',
    'group describe @',
    'group describe @x',
    'group rm @',
  ]) {
    const { stdout, stderr } = await runSamsaAt(node.port, args(line), {
      ...terminal,
      input: 'n\n',
      env: { NO_COLOR: '1' },
    })
    expect(stdout + stderr, line).toContain('odd\\u001b')
    expect(stdout + stderr, line).not.toMatch(/(?!\n)\p{Cc}|^forged/mu)
  }
  expect(JSON.parse(await samsa('group ls odd* --json'))).toMatchObject([{ groupId: odd }])
})
