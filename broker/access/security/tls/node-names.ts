// The node ids that a certificate names: `samsa-node-<node.id>` as a DNS name or common name. Pure.
// A certificate without such a name belongs to no node.

import type { X509Certificate } from 'node:crypto'

const prefix = 'samsa-node-'

export function nodeName(nodeId: number): string {
  return `${prefix}${nodeId}`
}

/**
 * The pattern only finds candidates; OpenSSL confirms that the certificate is valid for the exact
 * name.
 */
export function nodeIdsOf(certificate: X509Certificate): ReadonlySet<number> {
  const { subject, subjectAltName } = certificate
  const ids = new Set<number>()
  for (const [, digits = ''] of `${subject}\n${subjectAltName}`.matchAll(
    /samsa-node-(\d{1,10})/gi,
  )) {
    const id = Number(digits)
    const options = { subject: 'always', wildcards: false } as const
    if (certificate.checkHost(nodeName(id), options) !== undefined) ids.add(id)
  }
  return ids
}
