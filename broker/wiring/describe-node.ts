// Collects the response to the admin operation `node.describe`. Loads no TLS code without TLS.

import { cpus, loadavg } from 'node:os'
import { version } from '@samsa/kafka-client/version'
import { type NodeDescription, nodeCertificatesMax } from '@samsa/proto/kafka/describe-node'
import type { ListenerTls } from '../access/security/tls/listener-tls.ts'
import { usableCores } from '../node/kernel-limits.ts'
import type { OpenedKeys } from '../node/node-keys.ts'

export async function nodeDescription(
  listeners: ReadonlyMap<string, ListenerTls>,
  { certified }: OpenedKeys,
): Promise<NodeDescription> {
  const runtime = `Node.js ${process.version} on ${process.platform} ${process.arch}`
  const idle = Math.max(0, cpus().length - (loadavg()[0] ?? 0))
  const cores = { usable: usableCores(), idle }
  const inUse = [
    ...[...listeners].map(([listener, { certificates }]) => ({ listener, certificates })),
    ...certified,
  ]
  if (inUse.length === 0) return { release: version(), runtime, cores, certificates: [] }
  const { certificatesOf } = await import('../access/security/tls/certificate-dates.ts')
  const certificates = inUse
    .flatMap((one) => certificatesOf(one.listener, one.certificates))
    .toSorted((a, b) => Number(a.isTrusted) - Number(b.isTrusted) || a.validToMs - b.validToMs)
    .slice(0, nodeCertificatesMax)
  return { release: version(), runtime, cores, certificates }
}
