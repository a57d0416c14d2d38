// Server reflection, v1 and v1alpha: lists the services and their .proto files as descriptors, for
// tools such as grpcurl. The descriptors are generated into a module, so that the bundle contains
// them.

import type { ServerDuplexStream, UntypedServiceImplementation } from '@grpc/grpc-js'
import { descriptors, type FileDescriptor } from '@samsa/proto/grpc/gen/descriptors'
import {
  ServerReflection,
  ServerReflectionRequest,
  type ServerReflectionResponseInit,
} from '@samsa/proto/grpc/gen/reflection'
import { status } from '@samsa/proto/grpc/status-codes'
import { statusOf } from './failure.ts'
import { type Malformed, plainDecoder, wellFormed } from './request-decoding.ts'

type Call = ServerDuplexStream<ServerReflectionRequest | Malformed, ServerReflectionResponseInit>
type Response = Omit<ServerReflectionResponseInit, 'validHost' | 'originalRequest'>

const { serverReflectionInfo } = ServerReflection
const requestDeserialize = plainDecoder(ServerReflectionRequest)

export const reflectionDefinition = {
  serverReflectionInfo: { ...serverReflectionInfo, requestDeserialize },
}
/** Both versions have the same messages. */
export const reflectionV1AlphaDefinition = {
  serverReflectionInfo: {
    ...reflectionDefinition.serverReflectionInfo,
    path: serverReflectionInfo.path.replace('.v1.', '.v1alpha.'),
  },
}

const bySymbol: ReadonlyMap<string, FileDescriptor> = new Map(
  descriptors.flatMap((file) => file.symbols.map((symbol) => [symbol, file] as const)),
)
const byName: ReadonlyMap<string, FileDescriptor> = new Map(
  descriptors.map((file) => [file.name, file] as const),
)

/** `services` are the full names of the server's services. */
export function reflectionHandlers(services: readonly string[]): UntypedServiceImplementation {
  return {
    serverReflectionInfo: (call: Call) => {
      call.on('data', (request: ServerReflectionRequest | Malformed) => {
        try {
          const originalRequest = wellFormed(request)
          const { host: validHost } = originalRequest
          // If the caller does not read the responses, its requests are not read either.
          const continues = call.write({
            validHost,
            originalRequest,
            ...respond(originalRequest, services),
          })
          if (continues) return
          call.pause()
          call.once('drain', () => call.resume())
        } catch (error) {
          call.emit('error', statusOf(error))
        }
      })
      call.on('end', () => call.end())
    },
  }
}

function respond(request: ServerReflectionRequest, services: readonly string[]): Response {
  switch (request.messageRequest) {
    case 'listServices':
      return { listServicesResponse: { service: services.map((name) => ({ name })) } }
    case 'fileByFilename':
      return fileResponse(byName.get(request.fileByFilename), request.fileByFilename)
    case 'fileContainingSymbol':
      return fileResponse(bySymbol.get(request.fileContainingSymbol), request.fileContainingSymbol)
    case 'allExtensionNumbersOfType':
      return bySymbol.has(request.allExtensionNumbersOfType)
        ? {
            allExtensionNumbersResponse: {
              baseTypeName: request.allExtensionNumbersOfType,
              extensionNumber: [],
            },
          }
        : notFound(request.allExtensionNumbersOfType)
    case 'fileContainingExtension':
      return notFound('an extension: there are none')
    default:
      return error(status.INVALID_ARGUMENT, 'nothing is asked for')
  }
}

function fileResponse(file: FileDescriptor | undefined, name: string): Response {
  if (file === undefined) return notFound(name)
  const fileDescriptorProto = [Buffer.from(file.base64, 'base64')]
  return { fileDescriptorResponse: { fileDescriptorProto } }
}

function notFound(what: string): Response {
  return error(status.NOT_FOUND, `not found: ${what}`)
}

function error(errorCode: number, errorMessage: string): Response {
  return { errorResponse: { errorCode, errorMessage } }
}
