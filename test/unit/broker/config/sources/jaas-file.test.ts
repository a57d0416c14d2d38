// The users of PLAIN from a JAAS file.

import { expect, it } from 'vitest'
import { loadBrokerConfig } from '../../../../support/broker-config.ts'
import { fakeMachine } from '../../../../support/fake-machine.ts'

const plain = 'org.apache.kafka.common.security.plain.PlainLoginModule required'
const text = `node.id=1
  process.roles=broker,controller
  listeners=A://:1,B://:2
  listener.security.protocol.map=A:SASL_PLAINTEXT,B:SASL_PLAINTEXT
  sasl.enabled.mechanisms=PLAIN
  samsa.sasl.plain.without.tls.enable=true`
const env = { KAFKA_OPTS: '-Xmx1G -Djava.security.auth.login.config=/jaas -Dpw=given' }

function load(file: string, ...overrides: string[]) {
  const machine = fakeMachine(env, { '/jaas': file })
  const { config, warnings } = loadBrokerConfig({ text, overrides, machine })
  const of = (name: string) => [...(config.listenerSecurity(name).sasl?.plainUsers ?? [])].flat()
  return { a: of('A'), b: of('B'), warnings }
}

it("takes a listener's own section before the common one, without comments", () => {
  const file = `// Ann's file
    KafkaServer { ${plain} user_ann="a//{\\"}" /* user_gone="x" */ user_cy="\${pw}"; };
    b.KafkaServer { ${plain} user_bo="b"; };
    KafkaClient { ${plain} user_no="x"; };`
  expect(load(file)).toEqual({ a: ['ann', 'a//{"}', 'cy', 'given'], b: ['bo', 'b'], warnings: [] })
})

it('gives way to sasl.jaas.config', () => {
  const own = `listener.name.a.plain.sasl.jaas.config=${plain} user_own="o";`
  const file = `KafkaServer { ${plain} user_ann="a"; };`
  expect(load(file, own)).toEqual({ a: ['own', 'o'], b: ['ann', 'a'], warnings: [] })
})

it.each([
  `KafkaServer { ${plain} user_ann="canary";`,
  `KafkaServer { ${plain} user_ann="canary; };`,
  `KafkaServer { ${plain} user_ann canary; };`,
  `KafkaServer { ${plain} user_ann="\${canary}"; };`,
])('lets nobody in, and says so without secrets: %s', (file) => {
  const { a, warnings } = load(file)
  expect(a).toEqual([])
  expect(warnings.join()).toMatch(/JAAS file \/jaas is not used.*A offers PLAIN/)
  expect(warnings.join()).not.toContain('canary')
})
