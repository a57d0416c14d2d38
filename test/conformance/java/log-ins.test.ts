// The Java client with every authentication method: permitted and denied operations. Also Kafka's
// tools for ACLs, users and quotas over TLS.

import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { java } from '../../support/conformance/java.ts'
import { kafkaTools, lines, type RunTool } from '../../support/conformance/kafka-tools.ts'
import { attemptsOfAll, logIns } from '../../support/conformance/log-ins.ts'
import {
  administrator,
  allowedUrls,
  SecuredCluster,
} from '../../support/conformance/secured-cluster.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { repositoryDir } from '../../support/conformance/target.ts'

const program = join(repositoryDir, 'test/java/log-ins/LogIns.java')

conformanceSuite('Java clients with every authentication method', ['java'], () => {
  let cluster: SecuredCluster
  let tools: RunTool

  beforeAll(async () => {
    cluster = await SecuredCluster.start()
    const { bootstrap } = cluster.credentialsOf(administrator)
    const config = ['--command-config', cluster.configFileOf(administrator)]
    const run = kafkaTools(bootstrap)
    tools = (tool, args, options) => run(tool, [...args, ...config], options)
  })
  afterAll(() => cluster?.close())

  it('may perform only the operations that their ACLs allow', async () => {
    const users = logIns.map((logIn) => `${logIn.name}=${cluster.configFileOf(logIn)}`)
    const env = { JAVA_TOOL_OPTIONS: allowedUrls(cluster.issuer.tokenUrl) }
    const { stdout } = await java(program, users, { env })
    const outcomes: Record<string, Record<string, string>> = {}
    for (const [, user = '', attempt = '', outcome = ''] of stdout
      .toString()
      .matchAll(/^(.+): (.+): ([A-Z_]+)$/gm)) {
      outcomes[user] = { ...outcomes[user], [attempt]: outcome }
    }
    expect(outcomes).toEqual(attemptsOfAll)
  })

  it('kafka-acls adds, lists and removes rules', async () => {
    const rule = ['--allow-principal', 'User:carol', '--operation', 'Read', '--topic', 'carols']
    const prefixed = ['--resource-pattern-type', 'prefixed']
    await tools('acls', ['--add', ...rule, ...prefixed])
    const listed = lines(await tools('acls', ['--list', '--principal', 'User:carol'])).join('\n')
    expect(listed).toMatch(/TOPIC, name=carols, patternType=PREFIXED/)
    expect(listed).toMatch(/principal=User:carol, host=\*, operation=READ, permissionType=ALLOW/)
    await tools('acls', ['--remove', '--force', ...rule, ...prefixed])
    expect(await cluster.administer(['acl', 'list', '--principal', 'User:carol'])).not.toContain(
      'carols',
    )
  })

  it('kafka-configs gives a user a password and a quota', async () => {
    const user = ['--entity-type', 'users', '--entity-name', 'scram-512']
    for (const change of [
      'SCRAM-SHA-512=[iterations=4096,password=another]',
      'producer_byte_rate=1048576',
    ]) {
      await tools('configs', ['--alter', ...user, '--add-config', change])
    }
    const described = lines(await tools('configs', ['--describe', ...user])).join('\n')
    expect(described).toMatch(/SCRAM-SHA-512=iterations=4096/)
    expect(described).toMatch(/producer_byte_rate=1048576/)
    const logIn = logIns.find(({ name }) => name === 'scram-512') ?? administrator
    const { code, stderr } = await cluster.samsa(logIn, ['topic', 'list'])
    expect(code, 'the old password').toBe(1)
    expect(stderr).toContain('does not let scram-512 in')
  })
})
