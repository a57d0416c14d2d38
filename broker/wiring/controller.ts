// Starts the controller's thread. In a file of its own, because the rest of the wiring is loaded
// while the thread starts.

import type { Audit } from '../access/audit/audit.ts'
import { refusedCertificate } from '../access/audit/event.ts'
import { ControllerThread } from '../controller-thread/controller-thread.ts'
import type { ClusterLinkOptions } from './cluster-link.ts'

/** Resolves with the thread's handle and port once the controller is reachable. */
export async function startControllerThread(
  options: ClusterLinkOptions,
  audit: Audit,
): Promise<{ thread: ControllerThread; port: number }> {
  const { config, identity, incarnationId, logger, onFault } = options
  const { clusterId, directoryId } = identity
  const listener = config.nodeSecurity.controllerListener
  const onRefused = (host: string, reason: string) =>
    audit.record(refusedCertificate({ listener, host, reason }))
  const thread = new ControllerThread({
    config,
    clusterId,
    directoryId,
    incarnationId,
    logger,
    onRefused,
  })
  try {
    const port = await thread.listening
    void thread.failed.then(onFault)
    return { thread, port }
  } catch (error) {
    await thread.close()
    throw error
  }
}
