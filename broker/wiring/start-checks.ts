// Tries what a start needs beyond its configuration, by the start's own functions, and changes
// nothing. So `samsa config check` can run beside a node. Whatever a node opens because its
// configuration names it belongs in this list.

import type { Logger } from '@samsa/base/logger'
import type { BrokerConfig } from '../config/broker-config.ts'
import type { Findings } from '../config/findings.ts'
import type { Environment } from '../features/feature.ts'
import { features } from '../features/table.ts'
import { checkDirectories } from '../node/identity.ts'
import { openEncryption } from '../node/logs.ts'
import { openKeys } from '../node/node-keys.ts'
import { openHttpKeys, openTokens } from './http.ts'
import { openOneListenerTls } from './security.ts'

export async function checkStart(
  { config: staticConfig, clusterId }: { config: BrokerConfig; clusterId: string | undefined },
  furtherBrokers: readonly BrokerConfig[],
  env: Environment | undefined,
  findings: Findings,
): Promise<void> {
  const warn = (_: object, message: string) => findings.add(null, 'warning', message)
  const logger: Logger = { debug() {}, info() {}, warn, error: warn }
  const { tls = null, bearerTokenFile = null } = staticConfig.http ?? {}
  const security = { staticConfig, current: () => staticConfig, logger }
  const ofBroker = [
    () => openEncryption(staticConfig, logger),
    ...staticConfig.listeners.map(({ listener }) => async () => {
      return (await openOneListenerTls(listener, security))?.close()
    }),
  ]
  const checks = [
    ...[staticConfig, ...furtherBrokers].map((one) => async () => {
      return (await openKeys(one, logger)).close()
    }),
    async () => {
      const isNew = (await checkDirectories(staticConfig, clusterId)).clusterId === undefined
      if (!isNew || !staticConfig.isBroker) return
      for (const feature of features) await feature.checkFirstStart?.(staticConfig, env)
    },
    async () => tls && (await openHttpKeys(tls, { logger, emit() {} })).close(),
    async () => bearerTokenFile !== null && (await openTokens(bearerTokenFile, logger)),
    ...(staticConfig.isBroker ? ofBroker : []),
  ]
  for (const check of checks) {
    await check().catch((error: Error) => findings.add(null, 'refused', error.message))
  }
}
