// The address and credentials of the API server from KUBECONFIG, ~/.kube/config or a pod's service
// account. The only file that uses the client library, which the operator loads only if
// in-cluster.ts finds nothing.

import type { RequestOptions } from 'node:https'
import { KubeConfig } from '@kubernetes/client-node'
import type { KubeEndpoint } from './node-transport.ts'

export interface KubeAccess {
  readonly endpoint: KubeEndpoint
  /** The namespace of this pod, or of the current context. */
  readonly namespace: string
}

export class KubeConfigError extends Error {
  override readonly name = 'KubeConfigError'
}

/** The default that the library invents if there is no configuration. */
const placeholders = { context: 'loaded-context', server: 'http://localhost:8080' }

export interface KubeConfigChoice {
  readonly context?: string | undefined
  /** Read instead of the default locations. */
  readonly file?: string | undefined
}

export function kubeAccess({ context, file }: KubeConfigChoice = {}): KubeAccess {
  const config = new KubeConfig()
  if (file === undefined) config.loadFromDefault()
  else config.loadFromFile(file)
  const isPlaceholder = config.getCurrentContext() === placeholders.context
  if (isPlaceholder && config.getCurrentCluster()?.server === placeholders.server) {
    throw new KubeConfigError(
      'there is no kubeconfig: write ~/.kube/config, or name one by KUBECONFIG or --kubeconfig',
    )
  }
  if (context !== undefined) config.setCurrentContext(context)
  const cluster = config.getCurrentCluster()
  if (cluster === null) {
    const context = config.getCurrentContext()
    throw new KubeConfigError(`context '${context}' names no cluster: look at KUBECONFIG`)
  }
  const { namespace } = config.getContextObject(config.getCurrentContext()) ?? {}
  const authorize = async (options: RequestOptions) => {
    const own: RequestOptions = {}
    await config.applyToHTTPSOptions(own).catch((error: Error) => {
      throw new KubeConfigError(`the kubeconfig cannot be used: ${error.message}`, { cause: error })
    })
    const { agent, headers, ...credentials } = own
    Object.assign(options, credentials)
    options.headers = { ...(options.headers as object), ...(headers as object) }
    // The transport reuses connections, except through a proxy.
    if (cluster.proxyUrl !== undefined && agent !== undefined) options.agent = agent
  }
  return {
    endpoint: { server: cluster.server, authorize },
    namespace: namespace?.trim() ?? 'default',
  }
}
