// The security of client listeners: TLS and log-ins.

import { isDeepStrictEqual } from 'node:util'
import type { Logger } from '@samsa/base/logger'
import type { MetadataImage } from '@samsa/controller/image'
import type { Audit } from '../access/audit/audit.ts'
import { Authorizer } from '../access/authorization/authorizer.ts'
import { DelegationTokens } from '../access/security/sasl/delegation-tokens.ts'
import { LogIn, type LogInOptions } from '../access/security/sasl/log-in.ts'
import type { TokenVerifier } from '../access/security/sasl/oauth/bearer.ts'
import type { ListenerTls } from '../access/security/tls/listener-tls.ts'
import type { BrokerConfig } from '../config/broker-config.ts'
import type { OauthConfig } from '../config/listener-oauth.ts'
import type { TlsConfig } from '../config/listener-tls.ts'
import { nodeDisk } from '../disk/node-disk.ts'
import { features } from '../features/table.ts'
import { openNamed, tlsFiles } from '../node/named-files.ts'
import { systemClock, systemTimers } from '../runtime/system-time.ts'

export interface SecurityOptions {
  readonly staticConfig: BrokerConfig
  /** Including dynamic changes. */
  readonly current: () => BrokerConfig
  readonly image: () => MetadataImage
  readonly logger: Logger
}

/** By listener name. Rejects if a listener's keys are invalid. */
export async function openListenerTls(
  options: SecurityOptions,
): Promise<ReadonlyMap<string, ListenerTls>> {
  const opened = new Map<string, ListenerTls>()
  for (const { listener } of options.staticConfig.listeners) {
    const tls = await openOneListenerTls(listener, options)
    if (tls !== null) opened.set(listener, tls)
  }
  return opened
}

/** Null for a plaintext listener. */
export async function openOneListenerTls(
  listener: string,
  { staticConfig, current, logger }: Omit<SecurityOptions, 'image'>,
): Promise<ListenerTls | null> {
  const first = staticConfig.listenerSecurity(listener).tls
  if (first === null) return null
  const config = (): TlsConfig => current().listenerSecurity(listener).tls ?? first
  const protocol = staticConfig.listenerProtocols.get(listener)
  const row = staticConfig.catalog.listenerProtocols.find((one) => one.protocol === protocol)
  const alpn = row?.offersHttp2 ? { applicationProtocols: ['h2'] } : {}
  const options = { listener, config, alpn, disk: nodeDisk, timers: systemTimers, logger }
  const tls = await import('../access/security/tls/listener-tls.ts')
  // A dynamic config can only be corrected on a running node, so it must not prevent the start.
  // The fallback uses the config file's keys, but keeps the dynamic trust store and client
  // authentication, which decide which clients may connect.
  const opening = tls.ListenerTls.open(options).catch((error: unknown) => {
    const { trusted, clientAuth } = config()
    if (isDeepStrictEqual(config(), first)) throw error
    // An unusable dynamic trust store is replaced by none: no certificate is accepted.
    const start = { ...first, trusted, clientAuth }
    return tls.ListenerTls.open(options, start).catch(() =>
      tls.ListenerTls.open(options, { ...start, trusted: null }),
    )
  })
  return await openNamed(tlsFiles, opening)
}

export function makeDelegationTokens({ staticConfig, image }: SecurityOptions): DelegationTokens {
  const { secretKey } = staticConfig.delegationTokens
  return new DelegationTokens({ secretKey, image, nowMs: systemClock.nowMs })
}

export function makeLogIn(
  { staticConfig, current, image, logger }: SecurityOptions,
  { delegationTokens, admissions }: Pick<LogInOptions, 'delegationTokens' | 'admissions'>,
  audit: Audit,
): LogIn {
  return new LogIn({
    delegationTokens,
    admissions,
    config: (listener) => current().listenerSecurity(listener).sasl,
    image,
    frameBytesMax: staticConfig.socketRequestMaxBytes,
    tokenVerifier: makeTokenVerifiers(logger),
    failureDelayMs: () => current().connectionFailedAuthenticationDelayMs,
    clock: systemClock,
    timers: systemTimers,
    onResult: ({ remoteHost: host, listener, principal }, { mechanism, failure }) => {
      const client = { host, listener, mechanism }
      if (failure === null) return audit.record({ event: 'log-in', principal, ...client })
      const { reason, claimed } = failure
      const unproven = claimed === null ? '' : `User:${claimed}`
      audit.record({ event: 'failed-log-in', principal: unproven, ...client, reason })
    },
  })
}

/** One per listener, created for its first log-in, so that the library is loaded only if needed. */
function makeTokenVerifiers(logger: Logger): LogInOptions['tokenVerifier'] {
  const known = new Map<string, Promise<TokenVerifier>>()
  const make = async (listener: string, config: OauthConfig): Promise<TokenVerifier> => {
    const [{ makeTokenVerifier }, { Jwks }, { fetchJwks }] = await Promise.all([
      import('../access/security/sasl/oauth/jwt.ts'),
      import('../access/security/sasl/oauth/jwks.ts'),
      import('../access/security/sasl/oauth/fetch-jwks.ts'),
    ])
    const url = config.jwksUrl
    const jwks = new Jwks({
      config,
      fetch: () => fetchJwks(config, nodeDisk),
      monotonicMs: systemClock.monotonicMs,
      onFetched: (result) => {
        if ('keys' in result) logger.info({ listener, url, ...result }, 'keys of tokens fetched')
        else logger.warn({ listener, url, ...result }, 'keys of tokens could not be fetched')
      },
    })
    return makeTokenVerifier(config, jwks, systemClock.nowMs)
  }
  return (listener, config) => async (token) => {
    const verifier = known.get(listener) ?? make(listener, config)
    known.set(listener, verifier)
    return (await verifier)(token)
  }
}

/** Null if no authorizer is configured. */
export function makeAuthorizer({
  staticConfig,
  image,
}: Pick<SecurityOptions, 'staticConfig' | 'image'>): Authorizer | null {
  if (!staticConfig.isAuthorized) return null
  const resources = features.flatMap((feature) => feature.aclResources?.(image) ?? [])
  return new Authorizer({
    entries: () => image().accessControlEntries,
    internalTopics: staticConfig.internalTopics,
    aliasOf: (topic) => resources.map((resourceOf) => resourceOf(topic)).find(Boolean),
    superUsers: staticConfig.superUsers,
    allowIfNoneFound: staticConfig.allowEveryoneIfNoAclFound,
  })
}
