// The CLI as a whole: help for every command, exit codes and one-line errors.

import { readFileSync } from 'node:fs'
import { commands } from '@samsa/cli/command/table'
import { checkNode } from '@samsa/cli/node-version'
import { describe, expect, it } from 'vitest'
import { runSamsa } from '../../support/cli/run-cli.ts'

const refusedAddress = ['--bootstrap-server', '127.0.0.1:1']

describe('help', () => {
  it('lists every command', async () => {
    const { code, stdout } = await runSamsa(['--help'])
    expect(code).toBe(0)
    for (const { name, summary } of commands) {
      expect(stdout).toMatch(new RegExp(`^  ${name} +${summary.replaceAll('.', '\\.')}$`, 'm'))
    }
  })

  it('has the commands in groups, the everyday ones first', async () => {
    const { stdout } = await runSamsa(['--help'])
    const [first = '', ...others] = stdout.split('\n\n').filter((part) => /^[\w ]+:\n/.test(part))
    expect(first).toMatch(/^Everyday:\n {2}dev .*\n {2}produce .*\n {2}consume /)
    expect(first).not.toContain('quorum')
    expect(others.find((part) => part.startsWith('Kubernetes:'))).toContain('kube status')
  })

  it.each([
    ['-h', '--help'],
    ['help nothing', '--help'],
    ['topic -h', 'topic --help'],
    ['help topic', 'topic --help'],
    ['help topic create', 'topic create --help'],
    ['consume orders -h', 'consume --help'],
    ['topic ls -h', 'topic list --help'],
    ['topic rm -h', 'topic delete --help'],
    ['acl rm -h', 'acl remove --help'],
    ['topic consume -h', 'consume --help'],
    ['version', '--version'],
  ])('of %s is that of %s', async (given, same) => {
    expect(await runSamsa(given.split(' '))).toEqual(await runSamsa(same.split(' ')))
  })

  it('is shown when no command is given', async () => {
    expect(await runSamsa([])).toEqual(await runSamsa(['--help']))
  })

  it.each(commands.map(({ name }) => name))(
    'of %s fits a terminal and has its options',
    async (name) => {
      const { code, stdout } = await runSamsa([...name.split(' '), '--help'])
      expect(code).toBe(0)
      expect(stdout).toContain(`Usage: samsa ${name}`)
      expect(stdout).toContain('--help')
      for (const line of stdout.split('\n')) expect(line.length).toBeLessThanOrEqual(100)
    },
  )

  it('of a command group lists its commands', async () => {
    const { code, stdout } = await runSamsa(['topic', '--help'])
    expect(code).toBe(0)
    expect(stdout).toContain('topic create')
    expect(stdout).not.toContain('group list')
  })
})

describe('--version', () => {
  it('is that of package.json', async () => {
    const { version } = JSON.parse(readFileSync('package.json', 'utf8')) as { version: string }
    expect((await runSamsa(['--version'])).stdout).toBe(`${version}\n`)
  })
})

describe('exit codes', () => {
  it.each([
    [['tpic'], "unknown command 'tpic'; did you mean 'topic'?"],
    [['topic', 'lst'], "did you mean 'topic list'?"],
    [['group', 'seek', 'g'], "did you mean 'group reset'?"],
    [['user', 'create', 'u'], "did you mean 'user add'?"],
    [['-C', '-t', 't'], "did you mean 'consume'?"],
    [['-b', 'a:1', 'topic', 'list'], 'the command comes before -b'],
    [['consume', '-t', 't', '--offset', '1'], 'did you mean --from?'],
    [['group', 'reset', '--', '-h'], '--to is required'],
    [['topic'], 'topic needs one of create, list'],
    [['topic', 'create'], '<topic>... is missing'],
    [['cluster', 'status', 'extra'], "unexpected argument 'extra'"],
    [['topic', 'alter', 't'], 'nothing to change'],
    [['topic', 'list', '--bootstrap-server', 'a:b:c'], "'a:b:c' is not an address"],
    [
      ['topic', 'create', 't', 'retention.ms=1d', ...refusedAddress],
      'write --config retention.ms=1d',
    ],
    [['topic', 'create', ''], 'an argument is empty'],
    [['topic', 'list', '-b'], '--bootstrap-server needs a value'],
    [['topic', 'list', '-x'], 'unknown option -x; --help lists all'],
    [['topic', 'create', 't', '--replica-assignment', '99999999999'], 'is not a broker id'],
    [['consume', '-t', ''], '--topic is empty'],
    [['consume', '-t', 't', '--timeout', '5x'], "--timeout: '5x' is not a duration"],
    [['consume', '-t', 't', '--until-end=yes'], '--until-end takes no value'],
    [['quota', 'set', '--user', 'a', 'producer_bytes=10MB'], 'there is no quota producer_bytes'],
    [['quota', 'set', '--user', 'a', 'producer_byte_rate=x'], "producer_byte_rate: 'x' is not"],
    [['produce'], 'name a topic'],
    [['produce', 'package.json'], 'package.json is a file: name the topic before it'],
    [['consume', 't', '-e', '--share', '-g', 'g'], '--exit cannot go with --share'],
    [['produce', '--topic', 't', '--key-separator', ':', '--format', 'json'], '--format line'],
    [['produce', '--topic', 't', '--key-pattern', '('], '--key-pattern'],
    [['consume'], 'name a topic'],
    [
      ['consume', '--topic', 't', '--group', 'g', '--partitions', '0'],
      '--partitions cannot go with',
    ],
    [['consume', '--topic', 't', '--group-instance', 'i'], '--group-instance goes with --group'],
    [['consume', '--topic', 't', '--show', 'ofset'], "--show 'ofset'"],
    [['consume', '--topic', 't', '--from', 'there'], "--from 'there'"],
    [['config', 'get'], 'give one of --topic'],
    [['config', 'set', '--topic', 't', '--broker', '1', 'a=b'], 'give one of --topic'],
    [['config', 'set', '--topic', 't'], 'nothing to change'],
    [['group', 'reset', 'g'], '--to is required'],
    [['quorum', 'remove', 'four'], "'four' is not the number of a node"],
    [['quorum', 'remove'], '<node> is missing'],
    [['partition', 'reassign'], 'name topics, or give --plan'],
    [['partition', 'reassign', '--status', '--cancel'], 'give one of --status and --cancel'],
    [['partition', 'reassign', 't', '--plan', 'x'], 'name no topics'],
    [['partition', 'reassign', '--plan', '/does/not/exist'], 'cannot read the plan'],
    [['partition', 'rebalance', 't:x'], "'t:x': 'x' is not a number or a range"],
    [['partition', 'rebalance', '--throttle', 'fast'], "'fast' is not a size"],
    [['dev', '--nodes', '101'], "--nodes '101' is not a whole number from 1 to 100"],
    [['dev', '--port', '70000'], "--port '70000'"],
    [['node', '--config', '/does/not/exist'], 'cannot read the configuration'],
  ])('are 2 for bad usage: %j', async (args, message) => {
    const { code, stdout, stderr } = await runSamsa(args)
    expect(stderr).toContain(message)
    expect(stderr.trimEnd().split('\n').length).toBe(1)
    expect(stdout).toBe('')
    expect(code).toBe(2)
  })

  it.each([
    [['topic', 'list']],
    [['produce', '--topic', 't']],
    [['consume', '--topic', 't']],
    [['group', 'list']],
  ])('are 1, with a one-line hint, when the cluster is unreachable: %j', async (args) => {
    const { code, stderr } = await runSamsa([...args, ...refusedAddress])
    expect(stderr).toMatch(/^samsa: nothing listens at 127\.0\.0\.1:1; .+\n$/)
    expect(code).toBe(1)
  })
})

describe('the version of Node', () => {
  it('must be that of package.json or newer', () => {
    const { engines } = JSON.parse(readFileSync('package.json', 'utf8')) as {
      engines: { node: string }
    }
    expect(engines.node).toBe('>=26')
    expect(checkNode('26.0.0')).toBeUndefined()
    expect(checkNode('27.1.0')).toBeUndefined()
    expect(checkNode('25.9.0')).toContain('too old')
    expect(checkNode('20.20.2')).toContain('too old')
  })

  it('has the same minimum in cli/from-source.js', () => {
    const source = readFileSync('cli/from-source.js', 'utf8')
    expect(source).toContain('const majorMin = 26\n')
  })
})
