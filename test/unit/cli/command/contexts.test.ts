// Which cluster a command talks to; an explicit address never gets the settings of a context.

import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { readClientConfig } from '@samsa/cli/command/client-config'
import { chosenCluster } from '@samsa/cli/command/contexts'
import { chosenRegistry } from '@samsa/cli/command/schema-registry'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { runSamsa } from '../../../support/cli/run-cli.ts'

let home = ''
let env: Record<string, string> = {}
const none = { bootstrapServer: undefined, commandConfig: undefined, context: undefined }
const run = async (...args: string[]) => await runSamsa(['context', ...args], { env })

beforeAll(async () => {
  home = mkdtempSync(join(tmpdir(), 'samsa-contexts-'))
  env = { HOME: home }
  writeFileSync(join(home, 'admin.properties'), 'security.protocol=SSL\n')
  const config = join(home, 'admin.properties')
  expect((await run('add', 'far', '-b', 'far:9093', '--command-config', config)).code).toBe(0)
  expect((await run('add', 'near', '-b', 'near:1')).stdout).toBe('context near saved\n')
})
afterAll(() => rmSync(home, { recursive: true }))

describe('the cluster of a command', () => {
  it('is localhost by default', () => {
    expect(chosenCluster(none, {}).bootstrapServer).toBe('127.0.0.1:9092')
  })

  it('is localhost for a service whose HOME is not a directory', () => {
    expect(chosenCluster(none, { HOME: '/dev/null' }).bootstrapServer).toBe('127.0.0.1:9092')
  })

  it('is the current context, with its settings', () => {
    const commandConfig = join(home, 'admin.properties')
    expect(chosenCluster(none, env)).toEqual({ bootstrapServer: 'far:9093', commandConfig })
  })

  it('is that of --context, then of the environment', () => {
    const shell = { ...env, SAMSA_CONTEXT: 'near' }
    expect(chosenCluster(none, shell).bootstrapServer).toBe('near:1')
    expect(chosenCluster({ ...none, context: 'far' }, shell).bootstrapServer).toBe('far:9093')
    const addressed = { ...shell, SAMSA_BOOTSTRAP_SERVER: 'other:2' }
    expect(chosenCluster(none, addressed).bootstrapServer).toBe('other:2')
  })

  it('gets no settings from a context if its address is given explicitly', () => {
    const given = { ...none, bootstrapServer: 'elsewhere:1' }
    expect(chosenCluster(given, { ...env, SAMSA_COMMAND_CONFIG: 'x' }).commandConfig).toBe(
      undefined,
    )
    const addressed = { ...env, SAMSA_BOOTSTRAP_SERVER: 'other:2' }
    expect(chosenCluster(none, addressed).commandConfig).toBe(undefined)
  })

  it('has the schema registry of its context, which may not store a password', async () => {
    const add = ['add', 'schemas', '-b', 'near:1', '--schema-registry']
    expect((await run(...add, 'http://me:secret@registry:8081')).stderr).toContain(
      'basic.auth.user.info',
    )
    expect((await run(...add, 'http://registry:8081')).code).toBe(0)
    const context = chosenCluster({ ...none, context: 'schemas' }, env)
    expect(await chosenRegistry(undefined, context, {})).toHaveProperty(
      'url.href',
      'http://registry:8081/',
    )
    expect(await chosenRegistry('none', context, {})).toBeNull()
    const shell = { SAMSA_SCHEMA_REGISTRY: 'https://me:s%40cret@other' }
    expect(await chosenRegistry(undefined, { bootstrapServer: 'near:1' }, shell)).toMatchObject({
      user: { name: 'me', password: 's@cret' },
      url: { href: 'https://other/' },
    })
  })

  it("uses the registry password of a config file only for that file's registry", async () => {
    const commandConfig = join(home, 'registry.properties')
    const settings = 'schema.registry.url=http://registry:8081\nbasic.auth.user.info=me:a:b\n'
    writeFileSync(commandConfig, settings)
    const context = { bootstrapServer: 'near:1', commandConfig }
    expect(await chosenRegistry(undefined, context, {})).toHaveProperty('user', {
      name: 'me',
      password: 'a:b',
    })
    const shell = { SAMSA_SCHEMA_REGISTRY: 'http://you:secret@third:8081' }
    const at = (host: string) => chosenRegistry(`http://${host}:8081`, context, shell)
    expect(await at('elsewhere')).toHaveProperty('user', null)
    expect(await at('third')).toHaveProperty('user.name', 'you')
  })

  it('is refused for an unknown context, or for both a context and an address', () => {
    expect(() => chosenCluster({ ...none, context: 'nearr' }, env)).toThrow("did you mean 'near'?")
    const both = { ...none, context: 'near', bootstrapServer: 'a:1' }
    expect(() => chosenCluster(both, env)).toThrow('give one of')
  })
})

describe('samsa context', () => {
  it('lists, uses and removes', async () => {
    expect((await run('use', 'near')).stdout).toBe('context near in use: near:1\n')
    await run('remove', 'schemas')
    const { stdout } = await run('list', '--json')
    expect(JSON.parse(stdout)).toMatchObject([
      { name: 'far', isCurrent: false },
      { name: 'near', isCurrent: true, bootstrapServer: 'near:1' },
    ])
    expect((await run('remove', 'near')).code).toBe(0)
    expect(chosenCluster(none, env).bootstrapServer).toBe('127.0.0.1:9092')
    expect((await run('use', 'near')).code).toBe(2)
  })

  it('keeps its file readable only by the owner, and reports a damaged file', async () => {
    const path = join(home, '.config/samsa/contexts.json')
    expect(statSync(path).mode & 0o777).toBe(0o600)
    const saved = readFileSync(path)
    writeFileSync(path, '{')
    expect((await run('list')).stderr).toContain(`${path} is damaged`)
    writeFileSync(path, '{"contexts":{"a":{"bootstrapServer":"a:1","commandconfig":"/tls"}}}')
    expect((await run('list')).stderr).toContain("unknown field 'commandconfig'")
    writeFileSync(path, `\uFEFF${saved.toString()}`)
    expect((await run('list')).code).toBe(0)
    writeFileSync(path, saved)
  })
})

describe('bootstrap.servers of --command-config', () => {
  function fileWith(text: string): string {
    const folder = mkdtempSync(join(tmpdir(), 'samsa-servers-'))
    onTestFinished(() => rmSync(folder, { recursive: true }))
    writeFileSync(join(folder, 'client.properties'), text)
    return join(folder, 'client.properties')
  }

  it('replaces only the default address', () => {
    const given = { ...none, commandConfig: fileWith('bootstrap.servers=SSL://a:1, b:2\n') }
    expect(chosenCluster(given, {}).bootstrapServer).toBe('a:1,b:2')
    expect(chosenCluster({ ...given, bootstrapServer: 'c:3' }, {}).bootstrapServer).toBe('c:3')
    expect(chosenCluster(given, { SAMSA_BOOTSTRAP_SERVER: 'd:4' }).bootstrapServer).toBe('d:4')
  })

  it.each([
    ['b:2', []],
    ['c:3', [expect.stringContaining('bootstrap.servers is not used: the address is c:3')]],
  ])('causes a warning only if the command goes elsewhere: %s', async (bootstrapServer, all) => {
    const warnings: string[] = []
    const warn = (warning: string) => void warnings.push(warning)
    await readClientConfig(fileWith('bootstrap.servers=a:1,b:2\n'), { bootstrapServer, warn })
    expect(warnings).toEqual(all)
  })
})
