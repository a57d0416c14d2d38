// kafkajs, confluent-kafka and `samsa` with every authentication method: permitted operations
// succeed, and the others fail with Kafka's error code.

import { afterAll, beforeAll, expect, it } from 'vitest'
import { python } from '../../support/conformance/confluent-client.ts'
import { attemptWithKafkaJs } from '../../support/conformance/kafkajs-attempts.ts'
import {
  attempts,
  attemptsOfAll,
  elsewhere,
  kafkaJsOf,
  type LogIn,
  librdkafkaOf,
  logIns,
  type Outcomes,
} from '../../support/conformance/log-ins.ts'
import { SecuredCluster } from '../../support/conformance/secured-cluster.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'

conformanceSuite('Clients with every authentication method', ['python'], () => {
  let cluster: SecuredCluster

  beforeAll(async () => {
    cluster = await SecuredCluster.start()
  })
  afterAll(() => cluster?.close())

  // kafkajs reports its own error for any error in a FindCoordinator response.
  const ofKafkaJs = {
    ...attempts,
    'consume in a group elsewhere': 'Failed to find group coordinator',
  }

  it.each(logIns)('kafkajs: $name', async (logIn) => {
    const token = () => cluster.token(logIn.name)
    const config = kafkaJsOf(logIn, cluster.credentialsOf(logIn), token)
    expect(await attemptWithKafkaJs(config, logIn.name)).toEqual(ofKafkaJs)
  })

  it.each(logIns)('samsa: $name', async (logIn) => {
    expect(await attemptWithSamsa(cluster, logIn)).toEqual(attempts)
  })

  it('confluent-kafka: all methods', async () => {
    const configs = logIns.map((logIn) => [
      logIn.name,
      librdkafkaOf(logIn, cluster.credentialsOf(logIn)),
    ])
    const input = JSON.stringify(Object.fromEntries(configs))
    const { stdout } = await python('log_ins.py', [], { input })
    expect(JSON.parse(stdout.toString())).toEqual(attemptsOfAll)
  })
})

async function attemptWithSamsa(cluster: SecuredCluster, logIn: LogIn): Promise<Outcomes> {
  const run = async (args: readonly string[], input = '') => {
    const { code, stderr } = await cluster.samsa(logIn, args, { input })
    return code === 0 ? 'NONE' : (/ ([A-Z_]+): /.exec(stderr)?.[1] ?? stderr)
  }
  const own = `${logIn.name}-samsa`
  const configure = (topic: string) =>
    run(['config', 'set', '--topic', topic, 'retention.ms=3600000'])
  const produce = (topic: string) => run(['produce', '--topic', topic, '--quiet'], 'by samsa\n')
  const consume = (topic: string, group: string) =>
    run([
      'consume',
      '--topic',
      topic,
      '--group',
      group,
      '--from-beginning',
      '--until-end',
      '--quiet',
    ])
  return {
    'create a topic': await run(['topic', 'create', own]),
    'configure it': await configure(own),
    produce: await produce(own),
    'consume in a group': await consume(own, own),
    'create a topic elsewhere': await run(['topic', 'create', `${elsewhere}-samsa`]),
    'configure one elsewhere': await configure(elsewhere),
    'produce elsewhere': await produce(elsewhere),
    'consume elsewhere': await consume(elsewhere, own),
    'consume in a group elsewhere': await consume(own, elsewhere),
  }
}
