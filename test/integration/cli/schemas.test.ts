// `samsa schema`, `samsa import --registry`, and records by the registry of a node that has no
// listener for it.

import { SchemaRegistry } from '@samsa/kafka-client/schema-registry/registry'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { runSamsaAt, succeeded } from '../../support/cli/run-cli.ts'
import { startTestNode, type TestNode } from '../../support/node.ts'
import { registryAt, startRegistryNode } from '../../support/registry-nodes.ts'

let node: TestNode
let other: TestNode
beforeAll(async () => {
  node = await startTestNode()
  other = await startRegistryNode()
}, 120_000)
afterAll(() => Promise.all([node.close(), other.close()]))

const run = (line: string, input: string | Buffer = '') =>
  runSamsaAt(node.port, line.split(' '), { input })
const samsa = async (line: string, input?: string | Buffer) =>
  succeeded(await run(line, input)).stdout
const record = (name: string, type: string) =>
  JSON.stringify({ type: 'record', name, fields: [{ name: 'cents', type }] })
const otherUrl = () => `http://127.0.0.1:${other.portOf('REGISTRY')}`

describe('import --registry', () => {
  const source = async (route: string, json?: object) =>
    expect(await registryAt(() => other.portOf('REGISTRY'))(route, json)).toMatchObject({
      status: 200,
    })
  const add = (subject: string, schema: string, more = {}) =>
    source(`POST /subjects/${subject}/versions`, { schema, ...more })
  const importing = (more = '') => `import --registry ${otherUrl()}${more}`
  const list = 'schema list --deleted --json'

  it('copies ids, versions, references, deletions, contexts and configs', async () => {
    const references = [{ name: 'Money', subject: 'money', version: 1 }]
    for (const context of ['', ':.test:']) {
      await add(`${context}money`, record('Money', context ? 'long' : 'int'))
      await add(`${context}bill`, record('Bill', 'Money'), { references })
    }
    await add('money', record('Money', 'long'), { metadata: { properties: { owner: 'ann' } } })
    await add('a%2Fb', 'syntax = "proto3"; message A {}', { schemaType: 'PROTOBUF' })
    await source('DELETE /subjects/bill')
    await source('DELETE /subjects/money/versions/1')
    await source('PUT /config/money', { compatibility: 'NONE' })
    expect(await samsa(importing())).toBe(
      '6 versions: 6 to add, 2 to mark as deleted\n' +
        'config of :.test:: compatibilityLevel="BACKWARD"\nconfig of money: compatibilityLevel="NONE"\n',
    )
    expect(await samsa(list)).toBe('[]\n')
    await samsa(importing(' --execute'))
    // A copy has the time of its import.
    const timeless = (json: string) => JSON.parse(json, (key, value) => (key === 'ts' ? 0 : value))
    expect(timeless(await samsa(list))).toEqual(
      timeless(await samsa(`${list} --schema-registry ${otherUrl()}`)),
    )
    expect(await samsa(importing())).toBe('6 versions: 0 to add, 0 to mark as deleted\n')
  })

  it('keeps clients from taking ids until an interrupted import is repeated', async () => {
    await add('money', '"string"')
    const stop = new AbortController()
    const call = vi.spyOn(SchemaRegistry.prototype, 'call')
    onTestFinished(() => call.mockRestore())
    vi.spyOn(stop.signal, 'aborted', 'get').mockImplementation(
      () => call.mock.lastCall?.[0] === 'POST',
    )
    const { stderr } = await runSamsaAt(node.port, importing(' --execute').split(' '), {
      signal: stop.signal,
    })
    expect(stderr).toContain('until you have repeated the import')
    const register = 'schema register mine - --type avro'
    expect((await run(register, '"bytes"')).stderr).toContain('IMPORT')
    expect(await samsa(importing(' --execute'))).toContain('1 to add')
    expect(await samsa(register, '"bytes"')).toBe('version 1 of mine has id 6\n')
  })

  it('writes nothing if an id or a version is taken', async () => {
    await add('theirs', '"float"')
    await add('mine', '"double"')
    await add('harmless', '"boolean"')
    const before = await samsa(list)
    const { code, stdout } = await run(importing(' --execute'))
    expect(code).toBe(1)
    expect(stdout).toContain(
      'version 1 of theirs: id 6 is another schema here, in version 1 of mine',
    )
    expect(stdout).toContain('version 1 of mine: it has id 7 there, but 6 here')
    expect(await samsa(list)).toBe(before)
    expect(await samsa(importing(' --skip-subject mine --skip-subject theirs'))).toContain(
      '1 to add',
    )
  })
})

it('checks, registers, prints and deletes schemas', async () => {
  const check = (type: string) => run('schema check sale - --type avro', record('Sale', type))
  expect(await check('int')).toMatchObject({ code: 0, stdout: 'valid; sale has no versions yet\n' })
  expect((await check('unknown')).code).toBe(1)
  const register = 'schema register sale - --type avro'
  await samsa(register, Buffer.from(`\ufeff${record('Sale', 'int')}\r\n`, 'utf16le'))
  expect(await check('string')).toMatchObject({ code: 1, stdout: expect.stringContaining('cents') })
  expect(await check('long')).toMatchObject({ code: 0, stdout: 'compatible with sale\n' })
  await samsa(register, record('Sale', 'long'))
  expect(await samsa(register, await samsa('schema get sale --version 1'))).toContain('version 1')
  expect(await samsa('schema list')).toMatch(/^sale +2 +\d+ +AVRO$/m)

  await samsa('schema register day - --type avro --reference Sale=sale:2', record('Day', 'Sale'))
  expect((await run('schema delete sale --permanent')).stderr).toContain('refer')
  await samsa('schema delete sale --version 1')
  expect(await samsa('schema list sale --deleted')).toMatch(/yes\n.*no\n$/)
  await samsa('schema delete sale --version 1 --permanent')
  await samsa('schema delete day --permanent')
  expect(await samsa('schema list --deleted')).not.toMatch(/^(day|sale +1)/m)
  expect((await run('schema get day')).stderr).toContain('has no subject day')
})

/** As `--format json` reads it. */
const lineOf = (value: Buffer, headers: object[] = []) =>
  `${JSON.stringify({ valueBase64: value.toString('base64'), headers })}\n`

it('checks the JSON that it produces, and decodes records with a guid in a header', async () => {
  await samsa('topic create sums')
  await samsa('schema register sums-value - --type json', '{"required":["sum"]}')
  const produce = 'produce sums --value-schema sums-value'
  expect(await run(produce, '{}')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("'sum'"),
  })
  await samsa(produce, '{"sum":1}')
  await samsa('schema register tip - --type avro', record('Tip', 'int'))
  const { guid } = JSON.parse(await samsa('schema get tip --json'))
  const base64 = Buffer.from(`01${guid.replaceAll('-', '')}`, 'hex').toString('base64')
  const headers = [{ key: '__value_schema_id', valueBase64: base64 }]
  await samsa('produce sums --format json', lineOf(Buffer.of(6), headers))
  expect((await run('consume sums -e -q')).stderr).toBe('')
  expect(await run('consume sums -e')).toMatchObject({
    stdout: '{"sum":1}\n{"cents":3}\n',
    stderr: expect.stringMatching(/^.*--schema-registry none.*\nread 2 .*\n$/),
  })
})

it("decodes by the context that has the topic's subject", async () => {
  await samsa('topic create fees')
  await samsa('schema register :.shop:fee - --type avro', record('Fee', 'string'))
  const register = 'schema register :.shop:fees-value - --type avro --reference Fee=fee:1'
  await samsa(register, record('Fees', 'Fee'))
  const line = '{"cents":{"cents":"ten"}}\n'
  await samsa('produce fees --value-schema :.shop:fees-value', line)
  expect(await samsa('consume fees -e')).toBe(line)
})

it('prints binary numbers as they are, without a look-up for each', async () => {
  await samsa('topic create numbers')
  const numbers = Array.from({ length: 250 }, (_, n) => Buffer.of(0, 0, 1, 0, n))
  await samsa('produce numbers --format json', numbers.map((one) => lineOf(one)).join(''))
  const byId = vi.spyOn(SchemaRegistry.prototype, 'byId')
  onTestFinished(() => byId.mockRestore())
  const { bytes, stderr } = await run('consume numbers -e -f %s')
  expect(bytes).toEqual(Buffer.concat(numbers))
  expect(stderr).not.toContain('schema')
  expect(byId.mock.calls.length).toBeLessThan(numbers.length)

  await samsa('topic alter _schemas --config samsa.schema.registry.enable=false')
  expect((await run('schema list')).stderr).toContain('is off')
  byId.mockClear()
  expect(await run('consume numbers -e -q -f %s')).toMatchObject({ bytes, stderr: '' })
  expect(byId.mock.calls.length).toBeLessThan(5)
})
