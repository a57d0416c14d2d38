// The commands as users of rpk and kcat type them, on a terminal and in a script.

import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { type CliOptions, runSamsaAt, succeeded } from '../../support/cli/run-cli.ts'
import { startTestNode, type TestNode } from '../../support/node.ts'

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
