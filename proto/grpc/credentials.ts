// The credentials for gRPC calls to other nodes.

import type { ChannelCredentials } from '@grpc/grpc-js'
import { grpcJs } from './grpc-js.ts'

/** Returns the credentials for calling that node. `nodeId` is null if it is not known yet. */
export type NodeCredentials = (nodeId: number | null) => ChannelCredentials

/** Plaintext without a certificate. */
export const plainCredentials: NodeCredentials = () => grpcJs().credentials.createInsecure()
