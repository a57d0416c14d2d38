// What only Kafka's own clients do for these tests: delegation tokens, and the dump of all it has.

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { java } from '../conformance/java.ts'
import { kafkaTools } from '../conformance/kafka-tools.ts'
import { propertiesText } from '../conformance/server.ts'
import { repositoryDir } from '../conformance/target.ts'
import { makeBucket } from '../tiering/tiered-node.ts'
import { clientsOf, passwordOf, type Region } from './clients.ts'
import type { Dump } from './dump.ts'

const program = join(repositoryDir, 'test/java/dump/Dump.java')
const timeoutMs = 300_000

function configFile(region: Region, user: string): string {
  const file = join(makeBucket(), 'client.properties')
  const module = 'org.apache.kafka.common.security.scram.ScramLoginModule required'
  const settings = {
    'bootstrap.servers': clientsOf(region).at('SASL'),
    'security.protocol': 'SASL_PLAINTEXT',
    'sasl.mechanism': 'SCRAM-SHA-512',
    'sasl.jaas.config': `${module} username="${user}" password="${passwordOf(user)}";`,
  }
  writeFileSync(file, propertiesText(settings))
  return file
}

export async function createToken(region: Region, owner: string): Promise<void> {
  const args = ['--max-life-time-period', '-1', '--command-config', configFile(region, owner)]
  const tools = kafkaTools(clientsOf(region).at('SASL'))
  await tools('delegationTokens', ['--create', ...args], { timeoutMs })
}

export async function dumpByJava(region: Region, owner: string): Promise<Dump> {
  const args = [`127.0.0.1:${region.port}`, configFile(region, owner)]
  const { stdout } = await java(program, args, { timeoutMs })
  const dump: Dump = {}
  for (const line of stdout.toString().trimEnd().split('\n').sort()) {
    const [section = '', fact = ''] = line.split('\t')
    dump[section] = [...(dump[section] ?? []), fact]
  }
  return dump
}
