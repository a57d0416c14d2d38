// Loads the schema registry's REST API for its first request.

import type { RegistryApi, RegistryApiOptions } from '../features/schemas/rest-api/api.ts'
import type { HttpApi } from '../network/http-api.ts'

export function makeRegistryApi(options: RegistryApiOptions): HttpApi {
  let api: Promise<RegistryApi> | undefined
  return async (caller, request) => {
    api ??= import('../features/schemas/rest-api/api.ts').then(
      (code) => new code.RegistryApi(options),
    )
    return (await api).answer(caller, request)
  }
}
