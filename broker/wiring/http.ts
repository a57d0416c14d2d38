// Opens the HTTP port of a node, with its keys and access control.

import type { Logger } from '@samsa/base/logger'
import type { MetadataImage } from '@samsa/controller/image'
import { type AuditEvent, refusedCertificate } from '../access/audit/event.ts'
import { clusterResource } from '../access/authorization/acl.ts'
import { HttpGate } from '../access/security/http/gate.ts'
import type { BrokerConfig } from '../config/broker-config.ts'
import { isLoopback } from '../config/checks.ts'
import type { HttpConfig } from '../config/http.ts'
import type { TlsConfig } from '../config/listener-tls.ts'
import { httpName } from '../config/listeners.ts'
import { PrincipalRules } from '../config/principal-rules.ts'
import { nodeDisk } from '../disk/node-disk.ts'
import { openNamed, tlsFiles } from '../node/named-files.ts'
import {
  type HttpOptions,
  type HttpServer,
  type HttpTls,
  startHttpServer,
} from '../protocols/metrics-port.ts'
import { systemClock, systemTimers } from '../runtime/system-time.ts'
import { makeAuthorizer } from './security.ts'

export interface NodeHttpOptions
  extends Pick<HttpOptions, 'metrics' | 'certificates' | 'notReady' | 'notAlive'> {
  readonly staticConfig: BrokerConfig
  readonly http: HttpConfig
  readonly image: () => MetadataImage
  readonly logger: Logger
  /** For the audit log. */
  readonly emit: (event: AuditEvent) => void
}

/** Rejects if keys or tokens are invalid, with the reason. */
export async function openHttp(options: NodeHttpOptions): Promise<HttpServer> {
  const { http } = options
  const keys = http.tls === null ? null : await openHttpKeys(http.tls, options)
  try {
    const gate = await makeGate(options)
    const { host, port } = http
    const server = await startHttpServer({ ...options, host, port, tls: keys?.tls, gate })
    const close = async () => {
      keys?.close()
      await server.close()
    }
    return { port: server.port, close }
  } catch (error) {
    keys?.close()
    throw error
  }
}

async function makeGate(options: NodeHttpOptions): Promise<HttpGate> {
  const { staticConfig, http, image, logger, emit } = options
  const { bearerTokenFile, takesPasswords, tls, isOpen } = http
  const authorizer = makeAuthorizer({ staticConfig, image })
  const tokens = bearerTokenFile === null ? null : await openTokens(bearerTokenFile, logger)
  const takesCertificates = tls !== null && tls.clientAuth !== 'none'
  if (!isOpen && tokens === null && !takesPasswords && !takesCertificates) {
    logger.warn({}, '/metrics is open to nobody: see samsa.http.* in CONFIGURATION.md')
  }
  return new HttpGate({
    tokens,
    passwords: takesPasswords ? await makePasswords(image) : null,
    takesCertificates,
    isOpen,
    isLocal: tls === null && isLoopback(http.host),
    openedBy:
      'set samsa.http.bearer.token.file, samsa.http.basic.auth.enable or ' +
      'samsa.http.without.authentication.enable',
    isAllowed: (principal, host) =>
      authorizer?.allows({ principal, host }, 'DESCRIBE', 'CLUSTER', clusterResource) ?? true,
    onRefused: ({ host, scheme: mechanism, user }) => {
      const principal = user === null ? '' : `User:${user}`
      emit({ event: 'failed-log-in', principal, host, listener: httpName, mechanism })
      const delayMs = staticConfig.connectionFailedAuthenticationDelayMs
      return new Promise((resolve) => void systemTimers.schedule(delayMs, resolve))
    },
  })
}

export async function openTokens(path: string, logger: Logger) {
  const { TokenFile } = await import('../access/security/http/token-file.ts')
  const opening = TokenFile.open({
    path,
    disk: nodeDisk,
    clock: systemClock,
    onUnreadable: (error) => logger.warn({ error }, 'the tokens of the HTTP port cannot be read'),
  })
  const named = { key: 'samsa.http.bearer.token.file', fix: 'write a token into it, one a line' }
  return openNamed(named, opening)
}

async function makePasswords(image: () => MetadataImage) {
  const { Passwords } = await import('../access/security/password/passwords.ts')
  return new Passwords(image)
}

interface OpenedKeys {
  readonly tls: HttpTls
  close(): void
}

export async function openHttpKeys(
  tls: TlsConfig,
  { logger, emit }: Pick<NodeHttpOptions, 'logger' | 'emit'>,
): Promise<OpenedKeys> {
  const [{ principalOf }, { WatchedKeys }] = await Promise.all([
    import('../access/security/tls/listener-tls.ts'),
    import('../access/security/tls/watched-keys.ts'),
  ])
  const rules = new PrincipalRules(tls.principalMappingRules)
  const config = () => tls
  const options = { listener: httpName, config, disk: nodeDisk, timers: systemTimers, logger }
  const keys = await openNamed(tlsFiles, WatchedKeys.open(options))
  return {
    tls: {
      material: keys.material,
      clientAuth: tls.clientAuth,
      onRefused: (host, reason) => emit(refusedCertificate({ host, listener: httpName, reason })),
      principalOf: (socket) => principalOf(socket, rules),
      watch: (use) => keys.watch(use),
    },
    close: () => keys.close(),
  }
}
