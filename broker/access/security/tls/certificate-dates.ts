// Lists the certificates of a listener with their dates. Never returns anything of a key.

import { X509Certificate } from 'node:crypto'
import type { SecureContextOptions } from 'node:tls'
import type { NodeCertificate } from '@samsa/proto/kafka/describe-node'

export function certificatesOf(
  listener: string,
  { cert, ca }: Pick<SecureContextOptions, 'cert' | 'ca'>,
): NodeCertificate[] {
  // A renewed authority often stays in the store beside its successor of the same name.
  const trusted = parse(ca).toSorted((a, b) => a.validToMs - b.validToMs)
  const newest = new Map(trusted.map((one) => [one.subject, one]))
  return [
    ...parse(cert).map((one) => ({ listener, isTrusted: false, ...one })),
    ...[...newest.values()].map((one) => ({ listener, isTrusted: true, ...one })),
  ]
}

function parse(pem: SecureContextOptions['cert']) {
  const text = [pem ?? []].flat().join('\n')
  const blocks = text.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? []
  return blocks.map((block) => {
    const { subject, subjectAltName, validFromDate, validToDate } = new X509Certificate(block)
    return {
      // A certificate with alternative names may have no subject.
      subject: (subject || subjectAltName || '').replaceAll('\n', ','),
      validFromMs: validFromDate.getTime(),
      validToMs: validToDate.getTime(),
    }
  })
}
