// Samsa's own tagged field of DescribeCluster that carries a request of the schema registry's REST
// API, so that the commands and the console need no other port or log-in.

import { bytes, int16, string } from '../wire/types.ts'

export const registryTag = 10_104

/** `url` is the path with its query. `body` is JSON, or empty. */
export const registryRequest = { method: string, url: string, body: bytes }
export const registryResponse = { status: int16, body: bytes }
