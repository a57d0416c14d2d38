// franz-go with every authentication method: permitted and denied operations, and its own tests
// with certificates (KGO_TEST_TLS) and SCRAM (KGO_TEST_SCRAM).

import { afterAll, beforeAll, expect, it } from 'vitest'
import { goRun, goTest } from '../../support/conformance/go-tests.ts'
import { attemptsOfAll, franzGoOf, logIns, passwordOf } from '../../support/conformance/log-ins.ts'
import { administrator, SecuredCluster } from '../../support/conformance/secured-cluster.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'

conformanceSuite('franz-go with every authentication method', ['go'], () => {
  let cluster: SecuredCluster

  beforeAll(async () => {
    cluster = await SecuredCluster.start()
  })
  afterAll(() => cluster?.close())

  it('may perform only the operations that its ACLs allow', async () => {
    const configs = logIns.map(async (logIn) => [
      logIn.name,
      franzGoOf(logIn, cluster.credentialsOf(logIn), await cluster.token(logIn.name)),
    ])
    const input = JSON.stringify(Object.fromEntries(await Promise.all(configs)))
    const { stdout } = await goRun('logins', { input })
    expect(JSON.parse(stdout.toString())).toEqual(attemptsOfAll)
  })

  it.each(logIns.filter(({ mechanism }) => mechanism?.startsWith('SCRAM')))(
    'passes its own tests with certificates and $mechanism',
    async (logIn) => {
      const { bootstrap, trustedPath, keyPath } = cluster.credentialsOf(administrator)
      const hash = logIn.mechanism === 'SCRAM-SHA-512' ? '512' : '256'
      const results = await goTest({
        packageName: 'github.com/twmb/franz-go/pkg/kgo',
        pattern: 'TestGroupETL$/^range$|TestSCRAM',
        env: {
          KGO_SEEDS: bootstrap,
          KGO_TEST_TLS: `ca:${trustedPath},cert:${keyPath},key:${keyPath}`,
          KGO_TEST_SCRAM_SEEDS: cluster.clearBootstrap,
          KGO_TEST_SCRAM: `${logIn.name}:${passwordOf(logIn)}:${hash}`,
          KGO_TEST_RF: '1',
          KGO_TEST_RECORDS: '5000',
          KGO_TEST_MAX_TOPIC_PARTS: '3',
          KGO_LOG_LEVEL: 'none',
        },
        timeoutMs: 300_000,
      })
      expect(results.failed, results.failureText).toEqual([])
      expect(results.passed).toEqual(
        expect.arrayContaining([
          'TestGroupETL/range',
          'TestSCRAMAuth',
          'TestSCRAMAuthBadCredentials',
        ]),
      )
    },
  )
})
