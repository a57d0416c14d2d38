// Certificates provided by users or cert-manager, of listeners and of token issuers: reads them
// from their Secrets, which stay unchanged, and adds them to the Secrets of the nodes.

import { isListenerPem, issuerPem, listenerPem } from '../desired/listener-security.ts'
import { listenersOf } from '../desired/names.ts'
import { kinds, type Secret } from '../kube/objects.ts'
import { decoded, type SecretData } from '../pki/authority.ts'
import { isPair, readCertificate, splitBundle } from '../pki/read.ts'
import type { Pass } from './step.ts'

export interface ProvidedCertificates {
  /** PEM files, with key and certificate chain or with an issuer's authorities, by file name. */
  readonly files: SecretData
  /** Their authorities (`ca.crt`), for Secrets that have one. */
  readonly authorities: readonly string[]
}

export async function providedCertificates(
  pass: Pass,
  problems: string[],
): Promise<ProvidedCertificates> {
  const { cluster, client, signal, nowMs } = pass
  const files = await issuerFiles(pass, problems)
  const authorities: string[] = []
  for (const { name, certificate } of listenersOf(cluster)) {
    if (certificate === undefined) continue
    const { secretName } = certificate
    const { namespace } = cluster.metadata
    const secret = await client.get<Secret>(kinds.secret, namespace, secretName, signal)
    const { 'tls.crt': chain = '', 'tls.key': key = '', 'ca.crt': root } = decoded(secret?.data)
    const facts = readCertificate(chain)
    const problem =
      secret === null
        ? 'is not there'
        : facts === null || !isPair(facts, key)
          ? 'has no tls.crt and tls.key that are a pair'
          : facts.untilMs <= nowMs
            ? 'has a certificate that is over'
            : null
    if (problem === null) files[listenerPem(name)] = `${key.trimEnd()}\n${chain}`
    else problems.push(`listener ${name}: Secret ${secretName} ${problem}`)
    if (problem === null && root !== undefined) authorities.push(root)
  }
  return { files, authorities }
}

/** A listener with a problem gets no file: its previous one stays, or else no token is accepted. */
async function issuerFiles(
  { cluster, client, signal }: Pass,
  problems: string[],
): Promise<Record<string, string>> {
  const { namespace } = cluster.metadata
  const files: Record<string, string> = {}
  for (const { name, authentication } of listenersOf(cluster)) {
    const bundles: string[] = []
    for (const { secretName, certificate } of authentication?.tlsTrustedCertificates ?? []) {
      const secret = await client.get<Secret>(kinds.secret, namespace, secretName, signal)
      const found = Object.entries(decoded(secret?.data)).find(([key]) => key === certificate)
      const pems = splitBundle(found?.[1] ?? '').filter((pem) => readCertificate(pem) !== null)
      const problem = secret === null ? 'is not there' : `has no PEM certificate in ${certificate}`
      if (pems.length === 0) problems.push(`listener ${name}: Secret ${secretName} ${problem}`)
      bundles.push(pems.join('\n'))
    }
    const isWhole = bundles.length > 0 && !bundles.includes('')
    if (isWhole) files[issuerPem(name)] = `${bundles.join('\n')}\n`
  }
  return files
}

/**
 * The certificate files for the listeners of a node. While a provided certificate is missing, the
 * previous one stays in use, or else the node's own, so that the listener can open. Files of
 * removed listeners stay, because pods that are not replaced yet still need them to start.
 */
export function filesFor(
  { cluster }: Pass,
  provided: ProvidedCertificates,
  before: SecretData,
  own: string,
): SecretData {
  const desired = listenersOf(cluster).filter(({ certificate }) => certificate !== undefined)
  const first = desired.map(({ name }) => [listenerPem(name), own] as const)
  const had = Object.entries(before).filter(([name]) => isListenerPem(name))
  return { ...Object.fromEntries([...first, ...had]), ...provided.files }
}
