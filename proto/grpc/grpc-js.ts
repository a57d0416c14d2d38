// Loads grpc-js on first use: with HTTP/2 it costs 9 MB in each thread, and a single node may never
// need it. A node's other files import only its types; client/ imports it directly.

import { createRequire } from 'node:module'
import type * as GrpcJs from '@grpc/grpc-js'

const require = createRequire(import.meta.url)
/** In a build, grpc-js is a separate bundle next to this one. */
const name = import.meta.url.endsWith('.ts') ? '@grpc/grpc-js' : './grpc-js.cjs'

/** Takes some 60 ms the first time. */
export function grpcJs(): typeof GrpcJs {
  return require(name) as typeof GrpcJs
}
