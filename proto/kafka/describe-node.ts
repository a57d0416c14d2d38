// The admin operation `node.describe`: what a broker runs, and the certificates that it uses.

export const describeNodeName = 'node.describe'

/** Those that expire first are reported. */
export const nodeCertificatesMax = 200

export interface NodeCertificate {
  readonly listener: string
  /** Whether it is in the trust store; otherwise it is in the chain that the node presents. */
  readonly isTrusted: boolean
  readonly subject: string
  readonly validFromMs: number
  readonly validToMs: number
}

export interface NodeDescription {
  /** Of Samsa, such as '1.2.3'. */
  readonly release: string
  /** Such as 'Node.js v26.15.1 on linux x64'. */
  readonly runtime: string
  readonly certificates: readonly NodeCertificate[]
  /** The cores that its process may use, and those of its machine that were idle for a minute. */
  readonly cores?: { readonly usable: number; readonly idle: number }
}
