// RabbitMQ's management API over HTTP: passes the requests of users to admin.ts.

import { type HttpApi, HttpError } from '../../../network/http-api.ts'
import {
  ApiServer,
  type ApiServices,
  type ServedApi,
} from '../../../protocols/shared/api-server.ts'
import { basicLogIn } from '../../../protocols/shared/http-log-in.ts'
import type { BrokerServices } from '../../../protocols/shared/services.ts'
import { rabbitConfig } from '../config.ts'
import { browserPage, isBrowserVisit } from './browser-page.ts'
import { ApiError } from './errors.ts'
import { bodyBytesMax, definitionsBytesMax } from './limits.ts'

type Services = ApiServices & Pick<BrokerServices, 'passwordLogIn' | 'config'>

export function managementServer(services: Services, respond: HttpApi) {
  const api: ServedApi = {
    bodyBytesMax: (caller) =>
      caller.mayQuietly('ALTER', 'CLUSTER') ? definitionsBytesMax : bodyBytesMax,
    respond,
    admit({ url, headers }, peer) {
      if (url?.startsWith('/api/')) return basicLogIn(services.passwordLogIn, headers, peer)
      throw new HttpError(404, onlyApi)
    },
    refusal: (error) => new ApiError(error.status, error.message).response,
    contentType: () => 'application/json',
    page: (request) =>
      isBrowserVisit(request) ? browserPage(services.config().of(rabbitConfig).consoleUrl) : null,
  }
  return new ApiServer(api, services)
}

const onlyApi = "this port serves only /api/: the pages are those of 'samsa console'"
