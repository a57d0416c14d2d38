// The commands and queries of docs/guides/tables.md as they are written, and readers that log in.

import { mkdirSync, readlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { installed } from '../../support/conformance/installed.ts'
import { exitOf, run, start, tail } from '../../support/conformance/processes.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { samsaMain } from '../../support/conformance/target.ts'
import { codeBlocksOf } from '../../support/docs/code-blocks.ts'
import { startStage } from '../../support/rights/protocols.ts'
import { duckDbStart, engineNames, startEngine } from '../../support/tables/engines.ts'
import { eventually, makeBucket } from '../../support/tiering/tiered-node.ts'

const blocksOf = (language: string) =>
  codeBlocksOf('docs/guides/tables.md')
    .filter((block) => block.language === language)
    .map(({ text }) => text)

/** Runs `first` until the test ends, in a network of its own, where the default ports are free. */
async function openTerminal(first: string) {
  const home = makeBucket()
  const program = (name: string, command: string) =>
    writeFileSync(join(home, 'bin', name), `#!/bin/sh\nexec ${command} "$@"\n`, { mode: 0o755 })
  mkdirSync(join(home, 'bin'))
  program('samsa', `'${process.execPath}' '${samsaMain}'`)
  program('duckdb', `'${installed('duckdb', 'bin/duckdb')}' -csv -noheader`)
  writeFileSync(join(home, '.duckdbrc'), duckDbStart())
  const options = { cwd: home, env: { HOME: home, PATH: `${home}/bin:${process.env['PATH']}` } }
  const dev = start('unshare', ['--net', 'sh', '-c', `ip link set lo up && exec ${first}`], options)
  const ended = exitOf(dev)
  onTestFinished(async () => {
    dev.kill('SIGINT')
    await ended
  })
  let printed = ''
  for (const stream of [dev.stdout, dev.stderr]) stream?.on('data', (chunk) => (printed += chunk))
  await eventually(() => expect(tail(printed)).toMatch(/^console: /m))
  const network = `/proc/${dev.pid}/ns/net`
  expect(readlinkSync(network)).not.toBe(readlinkSync('/proc/self/ns/net'))
  return async (script: string) => {
    const args = [`--net=${network}`, 'bash', '-euo', 'pipefail', '-c', script]
    return (await run('nsenter', args, options)).stdout.toString()
  }
}

conformanceSuite('the guide to tables', ['duckdb', 'namespaces'], () => {
  it('leads to a row in DuckDB, to the last values and to the errors', async () => {
    const [quickStart = '', watching = ''] = blocksOf('sh')
    const [first = '', ...rest] = quickStart.split('\n')
    const type = await openTerminal(first)
    expect(await type(rest.join('\n'))).toMatch(/20\d\d-.*,tea$/m)
    await type(String.raw`printf 'a=old\nb=gone\na=new\nc=\0\0\0\0\143\n' |
      samsa produce orders --key-separator =
      echo b=- | samsa produce orders --key-separator = --null -
      samsa table flush orders`)
    const [attach = ''] = /ATTACH .*;/.exec(quickStart) ?? []
    const [lastValues, errors] = blocksOf('sql')
    const query = (sql = '') => type(`duckdb -c "${attach} ${sql}"`)
    const values = await query(`SELECT record_value FROM (${lastValues}) WHERE record_key NOT NULL`)
    expect(values).toMatch(/^(?!.*(old|gone)).*new\n$/s)
    expect(await query(errors)).toMatch(/\d+,\d+,.*no schema with the id 99.*\n$/)
    expect(await type(watching)).toContain('orders')
  })
})

conformanceSuite('a catalog with log-ins', [...engineNames], () => {
  it("serves each reader by a user's name and password, as in the guide", async () => {
    const { node, samsa } = await startStage([`samsa.bucket=${makeBucket()}`])
    onTestFinished(() => node.close())
    await samsa('topic create orders -c table.enable=true')
    await samsa('produce orders', 'tea\n')
    await samsa('table flush orders')
    await samsa('user add ann', 'PASSWORD')
    await samsa('acl add --principal User:ann --operation Read --topic orders')
    const uri = `http://127.0.0.1:${node.portOf('CATALOG')}`
    const [script = ''] = blocksOf('python')
    expect(script).toContain('https://broker:8181')
    const local = script.replace('https://broker:8181', uri)
    expect((await run(installed('pyiceberg', 'bin/python'), ['-c', local])).text).toContain('tea')
    for (const name of engineNames) {
      await using engine = startEngine(name)
      const read = (credential: string) =>
        engine.read({ catalog: { uri, credential }, table: 'topics.orders' })
      expect(await read('ann:PASSWORD')).toMatchObject([{ record_value: 'tea' }])
      await expect(read('ann:wrong')).rejects.toThrow(/invalid_client|401/)
    }
  })
})
