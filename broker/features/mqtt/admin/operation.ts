// The admin operation by which the commands and the console reach sessions and retained messages.

import { errorCodes } from '@samsa/proto/kafka/errors'
import { aboutBytesMax } from '@samsa/proto/kafka/mqtt-admin'
import { taggedOperation } from '../../../protocols/kafka/admin/operation.ts'
import { BrokerError } from '../../../runtime/errors.ts'
import type { MqttAdmin } from './types.ts'

export const mqttOperation = taggedOperation(
  'describeCluster',
  'samsaMqtt',
  'samsaMqtt',
)<{ readonly admin: MqttAdmin }>({
  right({ action }) {
    // These are checked name by name.
    if (['retained', 'delete-retained', 'publish'].includes(action)) return null
    return action === 'sessions' ? 'DESCRIBE' : 'ALTER'
  },
  // admin.ts records them, with the name of each session or user.
  changes: () => [],
  refusal: (error) => ({ ...error, page: null }),
  async run({ admin }, { action, about, after }, caller) {
    if (Math.max(about.length, after.length) > aboutBytesMax) {
      throw new BrokerError('INVALID_REQUEST', `a name has at most ${aboutBytesMax} bytes`)
    }
    const page = await admin(caller, action, { about: about.toString(), after: after.toString() })
    return {
      errorCode: errorCodes.NONE,
      errorMessage: null,
      page: Buffer.from(JSON.stringify(page)),
    }
  },
})
