// The time on a broker's clock, for what must not depend on the clock of this machine.

import type { Cluster } from '../cluster.ts'
import { version } from '../version.ts'

/** Kafka does not tell its own: then it is this machine's time. */
export async function brokerTimeMs(cluster: Cluster): Promise<number> {
  const body = { clientSoftwareName: 'samsa', clientSoftwareVersion: version(), samsaTime: true }
  const { response } = await cluster.retrying(() => cluster.toAny('apiVersions', body))
  return response.samsaTimeMs >= 0 ? response.samsaTimeMs : Date.now()
}
