// Tries what a start needs beyond its configuration, by the start's own functions, and changes
// nothing. So `samsa config check` can run beside a node. Whatever a node opens because its
// configuration names it belongs in this list.

import type { Logger } from '@samsa/proto/logger'
import type { BrokerConfig } from '../config/broker-config.ts'
import type { Findings } from '../config/findings.ts'
import { BucketThread } from '../features/tiering/bucket/bucket-thread.ts'
import type { Variables } from '../features/tiering/bucket/s3/settings.ts'
import { checkDirectories } from '../node/identity.ts'
import { openEncryption } from '../node/logs.ts'
import { openKeys } from '../node/node-keys.ts'
import { openHttpKeys, openTokens } from './http.ts'
import { openOneListenerTls } from './security.ts'

export async function checkStart(
  { config: file, clusterId }: { config: BrokerConfig; clusterId: string | undefined },
  env: Variables | undefined,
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
      if (isNew && file.isBroker) await readBackups(file, env)
    },
    async () => tls && (await openHttpKeys(tls, { logger, emit() {} })).close(),
    async () => bearerTokenFile !== null && (await openTokens(bearerTokenFile, logger)),
    ...(file.isBroker ? ofBroker : []),
  ]
  for (const check of checks) {
    await check().catch((error: Error) => findings.add(null, 'refused', error.message))
  }
}

/** Only a node that may have to restore needs its bucket in order to start. */
async function readBackups({ bucket, tiering }: BrokerConfig, env?: Variables): Promise<void> {
  if (bucket === null || (tiering.restoreFrom === null && !tiering.isNewIfEmpty)) return
  const thread = new BucketThread(bucket, env)
  try {
    await thread.list('', '')
  } finally {
    await thread.close()
  }
}
