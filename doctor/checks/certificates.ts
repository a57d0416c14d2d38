// Checks when the certificates expire that the brokers present and trust.

import type { NodeCertificate } from '@samsa/proto/kafka/describe-node'
import { certificateCritical, certificateWarning } from '../limits.ts'
import { valueOr } from '../snapshot.ts'
import { brokerGaps, type Check, controllersGap, countedAs, type Risk, subject } from './check.ts'

const renew =
  'Replace the file of the key store: brokers use it without a restart. samsa certs server and ' +
  'samsa certs node make new certificates.'

const kinds = [
  {
    id: 'certificate-expired',
    severity: 'critical',
    what: ['has expired. New connections fail.', 'have expired. New connections fail.'],
    fix: renew,
  },
  {
    id: 'certificate-expires-now',
    severity: 'critical',
    what: ['is about to expire.', 'are about to expire.'],
    fix: renew,
  },
  {
    id: 'certificate-expires-soon',
    severity: 'warning',
    what: ['expires within 30 days.', 'expire within 30 days.'],
    fix: renew,
  },
  {
    id: 'authority-expires',
    severity: 'warning',
    what: ['in a trust store is at or near its end.', 'in trust stores are at or near their end.'],
    fix:
      'Add a new authority to all trust stores, and renew the certificates that the old one has ' +
      'signed. Then remove the old one.',
  },
  {
    id: 'certificate-short-lived',
    severity: 'info',
    what: [
      'is short-lived, and expires within 30 days.',
      'are short-lived, and expire within 30 days.',
    ],
    fix: 'Make sure that something renews such certificates automatically.',
  },
] as const

function kindOf(
  { isTrusted, validFromMs, validToMs }: NodeCertificate,
  nowMs: number,
): (typeof kinds)[number]['id'] | null {
  const isWithin = ({ leftMs, lifetimeFraction }: typeof certificateWarning) =>
    validToMs - nowMs < Math.min(leftMs, (validToMs - validFromMs) * lifetimeFraction)
  if (validToMs - nowMs >= certificateWarning.leftMs) return null
  if (isTrusted) return 'authority-expires'
  if (validToMs <= nowMs) return 'certificate-expired'
  if (isWithin(certificateCritical)) return 'certificate-expires-now'
  return isWithin(certificateWarning) ? 'certificate-expires-soon' : 'certificate-short-lived'
}

export const checkCertificates: Check = (snapshot) => {
  const { brokers, atMs } = snapshot
  const all = brokers
    .flatMap(({ id, description }) =>
      (valueOr(description, null)?.certificates ?? []).map((one) => ({ id, ...one })),
    )
    .toSorted((a, b) => a.validToMs - b.validToMs)
  const byKind = Map.groupBy(all, (one) => kindOf(one, atMs))
  const risks = kinds.map(({ what: [singular, plural], ...kind }): Risk => {
    const subjects = (byKind.get(kind.id) ?? []).map(({ id, listener, validToMs, ...one }) => {
      const until = `${new Date(validToMs).toISOString().slice(0, -5)}Z`
      return subject('node', id, `valid until ${until}, listener ${listener}, ${one.subject}`)
    })
    const summary = countedAs(subjects.length, 'certificate', singular, plural)
    return { ...kind, summary, subjects }
  })
  const gaps = brokerGaps(brokers, ({ description }) => description)
  // Without TLS on any broker, the controllers have none either.
  return { risks, gaps: [...gaps, all.length > 0 ? controllersGap(snapshot) : null] }
}
