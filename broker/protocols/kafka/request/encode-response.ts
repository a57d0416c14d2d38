// Encodes a response to the chunks of its frame, size field included. A large response is encoded
// in steps that yield to the event loop, so that it does not delay other requests.

import { apis } from '@samsa/proto/kafka/apis'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { responseHeaderVersion } from '@samsa/proto/kafka/headers'
import { Writer } from '@samsa/proto/wire/writer'
import type { ResponsePart } from '../../../runtime/file-range.ts'
import { inTimeSlices } from '../../../runtime/time-slices.ts'
import type { ServedApi } from './api-table.ts'

export const frameSizeBytes = 4

/** A response with more list elements than this, nested ones included, is large. */
const largeResponseElements = 100

export interface RequestIdentity {
  readonly api: Pick<ServedApi, 'key' | 'response'>
  readonly apiVersion: number
  readonly correlationId: number
}

export function encodeResponse(
  { api, apiVersion, correlationId }: RequestIdentity,
  response: object,
): ResponsePart[] | Promise<ResponsePart[]> {
  const writer = begin(correlationId)
  // A flexible response header ends with its tagged fields: none.
  if (responseHeaderVersion(api.key, api.response, apiVersion) === 1) writer.unsignedVarint(0)
  if (!isLarge(response)) {
    api.response.encode(writer, response as never, apiVersion)
    return framed(writer)
  }
  const steps = api.response.encodeInSteps(writer, response as never, apiVersion)
  return inTimeSlices(steps).then(() => framed(writer))
}

function begin(correlationId: number): Writer {
  const writer = new Writer()
  writer.int32(0)
  writer.int32(correlationId)
  return writer
}

function framed(writer: Writer): ResponsePart[] {
  // The cast is safe: the only parts other than buffers that handlers return are file ranges.
  const chunks = writer.finishParts() as ResponsePart[]
  Writer.patchInt32(chunks, 0, writer.size - frameSizeBytes)
  return chunks
}

/** Size of an encoded response without its size field. */
export function bytesOf(chunks: readonly ResponsePart[] | null): number {
  const first = chunks?.[0]
  return Buffer.isBuffer(first) ? first.readInt32BE(0) : 0
}

/** Runs for every response, so it stops counting at the limit and allocates nothing. */
function isLarge(response: object): boolean {
  return elementsLeft(response as Fields, largeResponseElements) < 0
}

type Fields = Readonly<Record<string, unknown>>

function elementsLeft(fields: Fields, max: number): number {
  let left = max
  for (const name in fields) {
    const list = fields[name]
    if (!Array.isArray(list)) continue
    left -= list.length
    for (const element of list as unknown[]) {
      // The elements of a list have one type: if the first is a number, string or buffer, all are.
      if (left < 0 || typeof element !== 'object' || element instanceof Uint8Array) break
      left = elementsLeft(element as Fields, left)
    }
  }
  return left
}

/** Version 0 of the response, with the version range that the client needs to retry (KIP-511). */
export function unsupportedApiVersions(correlationId: number): ResponsePart[] {
  const { key, request, response } = apis.apiVersions
  const { min, max } = request.versions
  const writer = begin(correlationId)
  const body = {
    errorCode: errorCodes.UNSUPPORTED_VERSION,
    apiKeys: [{ apiKey: key, minVersion: min, maxVersion: max }],
  }
  response.encode(writer, body, 0)
  return framed(writer)
}
