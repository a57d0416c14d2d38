// A certificate authority, stored in two Secrets. `<cluster>-<role>-ca` has the keys and is for the
// operator only: ca.crt and ca.key sign now, next.crt and next.key later.
// `<cluster>-<role>-ca-cert` has all trusted certificates in ca.crt, for pods to mount. Pure.

import { type AuthorityFacts, trustDelayMs } from './decide.ts'
import { type CertificateFacts, isPair, readCertificate, splitBundle } from './read.ts'

export type SecretData = Readonly<Record<string, string>>

/** Annotation of the Secret with the trusted certificates: the time of its last change. */
export const trustedSince = 'samsa.io/trusted-since'

export function authorityFacts(
  keys: SecretData | null,
  bundle: SecretData | null,
  /** Annotations of that Secret. */
  annotations: Readonly<Record<string, string>>,
): AuthorityFacts {
  const one = (name: string) => {
    const facts = readCertificate(keys?.[`${name}.crt`])
    return facts !== null && isPair(facts, keys?.[`${name}.key`]) ? facts : null
  }
  const next = one('next')
  const trusted = splitBundle(bundle?.['ca.crt'] ?? '')
  const isTrusted = trusted.some((pem) => pem.trim() === (keys?.['next.crt'] ?? '').trim())
  const since = Date.parse(annotations[trustedSince] ?? '')
  const nextTrustedMs = isTrusted && Number.isFinite(since) ? since : null
  return { active: one('ca'), next, nextTrustedMs }
}

/** Key for the parent certificates of a provided authority, which are trusted, too. */
const above = 'above.crt'

/**
 * An authority provided by the user, under the key names that we use. cert-manager stores it as
 * `tls.crt` and `tls.key`; its `ca.crt` is the signing authority, possibly itself.
 */
export function providedAuthority(data: SecretData): SecretData {
  const { 'tls.crt': chain, 'tls.key': key, 'ca.crt': root = '' } = data
  if (data['ca.key'] !== undefined || chain === undefined || key === undefined) return data
  const [own = '', ...others] = splitBundle(chain)
  return { 'ca.crt': own, 'ca.key': key, [above]: [...others, root].join('\n') }
}

/**
 * A provided authority is replaced without notice. Until it has been distributed for long enough,
 * this returns the trusted authorities, whose certificates stay in use; after that, none.
 */
export function formerAuthorities(
  provided: CertificateFacts,
  bundle: {
    readonly data?: SecretData
    readonly metadata: { readonly annotations?: Readonly<Record<string, string>> }
  } | null,
  nowMs: number,
): CertificateFacts[] {
  const pems = splitBundle(decoded(bundle?.data)['ca.crt'] ?? '')
  const trusted = pems.flatMap((pem) => readCertificate(pem) ?? [])
  const isListed = trusted.some(({ certificate }) =>
    certificate.raw.equals(provided.certificate.raw),
  )
  const sinceMs = Date.parse(bundle?.metadata.annotations?.[trustedSince] ?? '')
  return isListed && nowMs - sinceMs >= trustDelayMs ? [] : trusted
}

/** Adds further trusted certificates to an authority. */
export function withTrusted(keys: SecretData, others: readonly string[]): SecretData {
  return others.length === 0 ? keys : { ...keys, [above]: [keys[above], ...others].join('\n') }
}

export function isSameData(a: SecretData, b: SecretData): boolean {
  const names = Object.keys(a)
  return names.length === Object.keys(b).length && names.every((name) => a[name] === b[name])
}

/** All trusted certificates: of the current, the next and earlier authorities until they expire. */
export function bundleOf(keys: SecretData, before: SecretData | null, nowMs: number): string {
  const others = [keys[above], before?.['ca.crt']].flatMap((bundle) => splitBundle(bundle ?? ''))
  const desired = [keys['ca.crt'], keys['next.crt'], ...others]
  const kept = new Set<string>()
  for (const pem of desired) {
    const facts = readCertificate(pem)
    if (pem !== undefined && facts !== null && facts.untilMs > nowMs) kept.add(pem.trim())
  }
  return [...kept].map((pem) => `${pem}\n`).join('')
}

export function encoded(data: SecretData): Record<string, string> {
  return Object.fromEntries(
    Object.entries(data).map(([name, text]) => [name, Buffer.from(text).toString('base64')]),
  )
}

export function decoded(data: SecretData | undefined): Record<string, string> {
  return Object.fromEntries(
    Object.entries(data ?? {}).map(([name, text]) => [
      name,
      Buffer.from(text, 'base64').toString('utf8'),
    ]),
  )
}
