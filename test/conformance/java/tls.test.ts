// Java's TLS against a node's: large requests and responses in both versions, with a client
// certificate, and with a client that updates its keys every megabyte instead of every 128 GiB.

import { randomBytes } from 'node:crypto'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { java } from '../../support/conformance/java.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { startTestNode } from '../../support/node.ts'
import { certificatePath } from '../../support/tls/certificates.ts'

const stores = (name: 'server' | 'bob') => [
  'ssl.keystore.type=PEM',
  `ssl.keystore.location=${certificatePath(name)}`,
  'ssl.truststore.type=PEM',
  `ssl.truststore.location=${certificatePath('ca')}`,
]

conformanceSuite('TLS of the Java client', ['java'], () => {
  it.each(['TLSv1.2', 'TLSv1.3'])('%s: reads back the 20 MB that it wrote', async (version) => {
    const dir = mkdtempSync(join(tmpdir(), 'samsa-tls-'))
    onTestFinished(() => rmSync(dir, { recursive: true }))
    const node = await startTestNode([
      'listeners=PLAINTEXT://127.0.0.1:0,SSL://127.0.0.1:0',
      'listener.name.ssl.ssl.client.auth=required',
      'num.partitions=1',
      ...stores('server'),
    ])
    onTestFinished(() => node.close())
    const [config, security] = [join(dir, 'client.properties'), join(dir, 'java.security')]
    const settings = ['security.protocol=SSL', `ssl.enabled.protocols=${version}`, ...stores('bob')]
    writeFileSync(config, settings.join('\n'))
    writeFileSync(security, 'jdk.tls.keyLimits=AES/GCM/NoPadding KeyUpdate 2^20')
    const flags = `-Djava.security.properties=${security} -Djavax.net.debug=ssl:handshake`
    const options = { env: { JAVA_TOOL_OPTIONS: flags }, logLevel: 'warn' } as const
    const bootstrap = `127.0.0.1:${node.portOf('SSL')}`
    const where = ['--topic', 'tls', '--bootstrap-server', bootstrap, '--command-config', config]
    const lines = Array.from({ length: 50 }, () => `${randomBytes(200_000).toString('hex')}\n`)
    const input = Buffer.from(lines.join(''))

    const written = await java(
      'org.apache.kafka.tools.ConsoleProducer',
      [...where, '--request-timeout-ms', '30000'],
      { ...options, input },
    )
    const read = await java(
      'org.apache.kafka.tools.consumer.ConsoleConsumer',
      [...where, ...'--partition 0 --offset earliest --max-messages 50'.split(' ')],
      options,
    )
    expect(read.stdout.equals(input)).toBe(true)
    // A retry would hide a broken connection.
    expect(written.stderr.includes('NETWORK_EXCEPTION')).toBe(false)
    expect(written.stderr.includes('Consuming KeyUpdate')).toBe(version === 'TLSv1.3')
  })
})
