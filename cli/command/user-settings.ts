// Asks for a user's settings on the way to a change of its password, which must not depend on them.

import { userSettings } from '@samsa/kafka-client/access/user-settings'
import type { Cluster } from '@samsa/kafka-client/cluster'
import { AuthenticationError } from '@samsa/kafka-client/errors'
import { type Io, warningPrinter } from './io.ts'

/** False, with a warning, if the cluster does not say. */
export async function hasKnownSettings(cluster: Cluster, user: string, io: Io): Promise<boolean> {
  try {
    return (await userSettings(cluster, user)).length > 0
  } catch (error) {
    // The change would fail for the same reason.
    if (error instanceof AuthenticationError) throw error
    warningPrinter(io)(`it is unknown whether ${user} has settings: ${(error as Error).message}`)
    return false
  }
}
