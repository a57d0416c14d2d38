// The answer in Samsa's own field of DescribeCluster for MQTT.

import { errorCodes } from '@samsa/proto/kafka/errors'
import { aboutBytesMax } from '@samsa/proto/kafka/mqtt-admin'
import type { AdminCaller } from '../../../../features/mqtt/admin/types.ts'
import { BrokerError, errorCodeOf } from '../../../../runtime/errors.ts'
import type { Services } from '../../services.ts'
import type { RequestOf } from '../handler.ts'

export async function mqttAnswer(
  { action, about, after }: NonNullable<RequestOf<'describeCluster'>['samsaMqtt']>,
  caller: AdminCaller,
  services: Pick<Services, 'mqttAdmin'>,
) {
  try {
    if (Math.max(about.length, after.length) > aboutBytesMax) {
      throw new BrokerError('INVALID_REQUEST', `a name has at most ${aboutBytesMax} bytes`)
    }
    const query = { about: about.toString(), after: after.toString() }
    const page = Buffer.from(JSON.stringify(await services.mqttAdmin(caller, action, query)))
    return { errorCode: errorCodes.NONE, errorMessage: null, page }
  } catch (error) {
    if (!(error instanceof BrokerError)) throw error
    return { errorCode: errorCodeOf(error), errorMessage: error.message, page: null }
  }
}
