// Samsa's own tagged field of DescribeCluster that carries any admin operation by its name, so that
// a new operation needs no new field. A broker that lacks the field leaves it out of its response.

import { bytes, errorText, int16, nullable, string } from '../wire/types.ts'

export const adminOperationTag = 10_105

/** Both bodies are JSON. */
export const adminOperationRequest = { name: string, body: bytes }
export const adminOperationResponse = {
  errorCode: int16,
  errorMessage: nullable(errorText),
  body: nullable(bytes),
}

export const adminOperationBytesMax = 1024 * 1024
