// Decides which certificates the bundle of an authority has. Pure. Whoever has the key of one of
// them can pose as a broker or as any user, so a bundle has no more than it needs.

import { anchorOf } from '@samsa/proto/key-stores/read'
import { above, type SecretData } from './authority.ts'
import { type CertificateFacts, isSignedBy, readCertificate, splitBundle } from './read.ts'

/** Certificates of a replaced key have had this long to be replaced, too. */
const formerKeptMs = 365 * 86_400_000

export interface BundleFacts {
  /** The authority's Secret. */
  readonly keys: SecretData
  /** The bundle as it is, and since when. */
  readonly before: string
  readonly sinceMs: number
  readonly nowMs: number
}

const certificatesIn = (...texts: readonly (string | undefined)[]) =>
  splitBundle(texts.join('\n')).flatMap((pem) => readCertificate(pem) ?? [])
const isSelfSigned = (one: CertificateFacts) => isSignedBy(one, one)
const isNamesake = (a: CertificateFacts, b: CertificateFacts) =>
  a.certificate.subject === b.certificate.subject
const hasSameKey = (a: CertificateFacts, b: CertificateFacts) =>
  a.certificate.publicKey.equals(b.certificate.publicKey)

/** With the parents of a provided authority and with `others`: clients need a chain to its root. */
export function serversBundle(facts: BundleFacts, others: readonly string[]): string {
  const parents = certificatesIn(facts.keys[above], ...others)
  return textOf([...signers(facts), ...parents, ...formerOf(facts)], facts)
}

/**
 * Without parents, which also sign for others. Up to format 9 they were listed, and `mayHaveRoots`
 * says so: a former root whose child has expired cannot be told from a former authority.
 */
export function clientsBundle(facts: BundleFacts, mayHaveRoots: boolean): string {
  const own = signers(facts)
  const listed = [...own, ...certificatesIn(facts.before, facts.keys[above])]
  const isIssued = !own.every(isSelfSigned)
  const isParent = (one: CertificateFacts) =>
    listed.some((child) => !hasSameKey(child, one) && isSignedBy(child, one)) ||
    (mayHaveRoots &&
      isIssued &&
      isSelfSigned(one) &&
      !one.certificate.subject.includes('O=samsa.io'))
  const trusted = [...own, ...formerOf(facts).filter((one) => !isParent(one))]
  // Unless it is marked, OpenSSL trusts no authority without its root. The first copy counts.
  const anchors = trusted.filter((one) => !isSelfSigned(one) && one.untilMs > facts.nowMs)
  return anchors.map(({ certificate }) => anchorOf(certificate)).join('') + textOf(trusted, facts)
}

const signers = ({ keys }: BundleFacts) => certificatesIn(keys['ca.crt'], keys['next.crt'])

/** They stay until they expire, unless they were renewed, or replaced long ago. */
function formerOf(facts: BundleFacts): CertificateFacts[] {
  const isOld = facts.nowMs - facts.sinceMs >= formerKeptMs
  const own = signers(facts)
  return certificatesIn(facts.before).filter(
    (former) => !own.some((one) => isNamesake(one, former) && (isOld || hasSameKey(one, former))),
  )
}

function textOf(all: readonly CertificateFacts[], { nowMs }: BundleFacts): string {
  const valid = all.filter(({ untilMs }) => untilMs > nowMs)
  return [...new Set(valid.map(({ certificate }) => certificate.toString()))].join('')
}
