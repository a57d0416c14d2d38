// Defines commands that talk to a cluster: adds the shared options, opens the client before the
// command and closes it afterwards.

import { parseAddresses } from '@samsa/kafka-client/addresses'
import { Cluster } from '@samsa/kafka-client/cluster'
import { readClientConfig } from './client-config.ts'
import { type Command, defineCommand, type Invocation } from './command.ts'
import { type Context, chosenCluster, defaultServer } from './contexts.ts'
import { type Io, warningPrinter } from './io.ts'
import {
  duration,
  flag,
  type OptionTable,
  text,
  type Values,
  withDefault,
  withShortName,
} from './options.ts'
import { withSuggestion } from './suggestions.ts'

export const defaultRequestTimeoutMs = 30_000

/** Which cluster, and how to log in. */
export const connectionOptions = {
  bootstrapServer: withShortName(
    'b',
    text(
      'HOST:PORT',
      'Brokers to start from, separated by commas; if left out, $SAMSA_BOOTSTRAP_SERVER, the ' +
        `current context, bootstrap.servers of --command-config, or ${defaultServer}.`,
    ),
  ),
  commandConfig: text(
    'FILE',
    "How to connect, in the names of Kafka's clients: bootstrap.servers, security.protocol, ssl.*, sasl.*.",
  ),
  context: text('NAME', "A cluster saved by 'samsa context add'."),
  requestTimeout: withDefault(
    duration('TIME', 'How long to wait for the cluster, retries included; as 500ms or 10s.'),
    defaultRequestTimeoutMs,
    '30s',
  ),
} satisfies OptionTable

const clientOptions = {
  ...connectionOptions,
  json: withShortName('J', flag('Print JSON for programs instead of text for people.')),
} satisfies OptionTable

export type ClientOptions = Values<typeof clientOptions>

export interface ClientInvocation<O extends OptionTable> extends Invocation<O> {
  readonly cluster: Cluster
  /** The context that selected the cluster. */
  readonly context: Context
  readonly json: boolean
}

export interface ClientCommandSpec<O extends OptionTable> {
  readonly positionals: string
  readonly positionalsMin?: number
  readonly positionalsMax?: number
  readonly options: O
  readonly notes?: string
  readonly run: (invocation: ClientInvocation<O>) => Promise<void>
}

export function defineClientCommand<const O extends OptionTable>(
  spec: ClientCommandSpec<O>,
): Command {
  return defineCommand({
    ...spec,
    options: { ...spec.options, ...clientOptions },
    async run({ options, positionals, io }) {
      // The two tables were merged just above; TypeScript cannot split the merged type again.
      const shared = options as unknown as ClientOptions
      const own = options as unknown as Values<O>
      await withCluster(shared, io, (cluster, context) =>
        spec.run({ options: own, positionals, io, cluster, context, json: shared.json }),
      )
    },
  })
}

export async function withCluster(
  options: Values<typeof connectionOptions>,
  io: Io,
  use: (cluster: Cluster, context: Context) => Promise<void>,
): Promise<void> {
  const context = chosenCluster(options, io.env ?? {})
  const { bootstrapServer, commandConfig } = context
  const cluster = new Cluster({
    bootstrap: parseAddresses(bootstrapServer),
    requestTimeoutMs: options.requestTimeout,
    signal: io.signal,
    security: await readClientConfig(commandConfig, {
      bootstrapServer,
      env: io.env,
      warn: warningPrinter(io),
    }),
  })
  try {
    await use(cluster, context)
  } catch (error) {
    throw await withSuggestion(cluster, error)
  } finally {
    cluster.close()
  }
}
