// The options of all gRPC channels and servers, so that both ends agree on sizes and keep-alive.

import type { ChannelOptions, ServerOptions } from '@grpc/grpc-js'

const mebibyte = 1024 * 1024

/** Larger messages fail. Records and snapshots are sent in smaller parts. */
export const messageBytesMax = 64 * mebibyte

/**
 * A batch is replicated in one message, and max.message.bytes allows up to 2 GiB. A message that
 * fails would end the stream of all partitions that two brokers share.
 */
export const replicationBytesMax = 2049 * mebibyte

/**
 * Flow-control window for data to a client, per stream and connection. With HTTP/2's default of 64
 * KiB, a stream between zones waits a round trip for every 64 KiB. grpc-js has no such option for
 * data to a server, so large data should flow to the client.
 */
const flowControlWindowBytes = 16 * mebibyte

const sizes = {
  'grpc.max_receive_message_length': messageBytesMax,
  'grpc.max_send_message_length': messageBytesMax,
}

/** Time between two pings, and without a response to one until the peer is considered dead. */
export const keepaliveMs = 5_000
export const keepaliveTimeoutMs = 2_000

/**
 * The same for connections whose end costs a client something: longer than any pause that the
 * controllers tolerate (`sessionTimeoutMaxMs`). Their users learn of a failed broker from the
 * metadata, not from pings.
 */
export const tolerantKeepaliveTimeoutMs = 10_000

const keepalive = {
  'grpc.keepalive_time_ms': keepaliveMs,
  'grpc.keepalive_timeout_ms': keepaliveTimeoutMs,
}

/**
 * Time for a broker's new connection to bring its first response, before another is opened. That
 * takes several iterations of both event loops, and each attempt starts from the beginning: with
 * too little time, a busy node is never reached. Not longer, because TCP waits ever longer to
 * retransmit, so that an old connection is late to notice that the network is back.
 */
export const connectionSetupMs = 5_000

export const channelOptions: ChannelOptions = {
  ...sizes,
  ...keepalive,
  'grpc.keepalive_permit_without_calls': 1,
  'grpc-node.flow_control_window': flowControlWindowBytes,
  // Reconnect quickly to a restarted node.
  'grpc.initial_reconnect_backoff_ms': 50,
  'grpc.max_reconnect_backoff_ms': 500,
  // A recreated pod has another address: with grpc-js's 30 s between DNS look-ups, brokers on
  // Kubernetes would need at least that long to find a recreated controller.
  'grpc.dns_min_time_between_resolutions_ms': 500,
  // The callers decide about retries.
  'grpc.enable_retries': 0,
  'grpc.service_config_disable_resolution': 1,
  'grpc.enable_http_proxy': 0,
  'grpc.enable_channelz': 0,
  // Clients must not share connections.
  'grpc.use_local_subchannel_pool': 1,
}

const tolerantKeepalive = { 'grpc.keepalive_timeout_ms': tolerantKeepaliveTimeoutMs }

/** For calls of clients, and those that a broker makes for them. */
export const brokerChannelOptions: ChannelOptions = { ...channelOptions, ...tolerantKeepalive }

export const serverOptions: ServerOptions = {
  ...sizes,
  ...keepalive,
  'grpc.enable_channelz': 0,
}

/** For the server that leaders replicate from; grpc-js has no limits per service. */
export const brokerServerOptions: ServerOptions = {
  ...serverOptions,
  ...tolerantKeepalive,
  'grpc.max_send_message_length': replicationBytesMax,
}
