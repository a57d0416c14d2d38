// Tries what a start needs beyond its configuration, by the start's own functions, and changes
// nothing. So `samsa config check` can run beside a node. Whatever a node opens because its
// configuration names it belongs in this list.

import type { Logger } from '@samsa/proto/logger'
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
  { config: file, clusterId }: { config: BrokerConfig; clusterId: string | undefined },
  env: Environment | undefined,
  findings: Findings,
): Promise<void> {
  const warn = (_: object, message: string) => findings.add(null, 'warning', message)
  const logger: Logger = { debug() {}, info() {}, warn, error: warn }
  const { tls = null, bearerTokenFile = null } = file.http ?? {}
  const security = { file, current: () => file, logger }
  const ofBroker = [
    () => openEncryption(file, logger),
    ...file.listeners.map(({ listener }) => async () => {
      return (await openOneListenerTls(listener, security))?.close()
    }),
  ]
  const checks = [
    async () => (await openKeys(file, logger)).close(),
    async () => {
      const isNew = (await checkDirectories(file, clusterId)).clusterId === undefined
      if (!isNew || !file.isBroker) return
      for (const feature of features) await feature.checkFirstStart?.(file, env)
    },
    async () => tls && (await openHttpKeys(tls, { logger, emit() {} })).close(),
    async () => bearerTokenFile !== null && (await openTokens(bearerTokenFile, logger)),
    ...(file.isBroker ? ofBroker : []),
  ]
  for (const check of checks) {
    await check().catch((error: Error) => findings.add(null, 'refused', error.message))
  }
}
