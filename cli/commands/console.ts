// `samsa console`: serves the web console. By default it listens on this machine only; with
// --log-in, visitors log in as users of the cluster and have those users' rights.

import { isIP } from 'node:net'
import { parseAddresses } from '@samsa/kafka-client/addresses'
import { connectionOptions } from '../command/client-command.ts'
import { readClientConfig, readPasswordMechanism } from '../command/client-config.ts'
import { defineCommand } from '../command/command.ts'
import { chosenCluster } from '../command/contexts.ts'
import { warningPrinter } from '../command/io.ts'
import { flag, text, withDefault } from '../command/options.ts'
import { chosenRegistry, schemaRegistryOption } from '../command/schema-registry.ts'
import { UsageError } from '../errors.ts'
import { keepSmall } from '../serve/keep-small.ts'
import { openConsole } from '../serve/serve-console.ts'

export const serveConsole = defineCommand({
  positionals: '',
  options: {
    ...connectionOptions,
    listen: withDefault(text('HOST:PORT', 'Where browsers reach the console.'), '127.0.0.1:14092'),
    logIn: flag('People log in as users of the cluster, by sasl.mechanism of --command-config.'),
    schemaRegistry: schemaRegistryOption,
    readOnly: flag('Refuse every change.'),
    url: text('URL', 'What browsers open, where a proxy stands before the console.'),
  },
  notes: `Without --log-in, each visitor may do what the user of --command-config may, so the
console listens on this machine alone, for all users of this machine. With it, the brokers decide
what each person may do; the user of --command-config then only looks at the cluster for the
charts, and may be left out.
Passwords cross the network as they are typed: from other machines, reach the console through a
proxy with TLS, and name it by --url.

Examples:
  samsa console --bootstrap-server kafka:9092
  samsa console --command-config client.properties --log-in --listen 0.0.0.0:14092 \\
    --url https://console.example.com`,
  async run({ options, io }) {
    const { logIn } = options
    const context = chosenCluster(options, io.env ?? {})
    const { bootstrapServer, commandConfig } = context
    const [address = { host: '', port: 0 }, ...others] = parseAddresses(options.listen)
    if (others.length > 0) throw new UsageError('--listen is one address')
    if (!logIn && !isLoopback(address.host)) {
      throw new UsageError(
        `--listen ${options.listen} would admit anyone: add --log-in, or listen on 127.0.0.1`,
      )
    }
    if (logIn && commandConfig === undefined) {
      throw new UsageError(
        '--log-in needs --command-config, with security.protocol and sasl.mechanism',
      )
    }
    const stopCollecting = keepSmall()
    const running = await openConsole(
      address,
      {
        bootstrap: parseAddresses(bootstrapServer),
        requestTimeoutMs: options.requestTimeout,
        security: await readClientConfig(commandConfig, {
          mayLackUser: logIn,
          env: io.env,
          warn: warningPrinter(io),
        }),
        mechanism:
          logIn && commandConfig !== undefined ? readPasswordMechanism(commandConfig) : null,
        isReadOnly: options.readOnly,
        registry: await chosenRegistry(options.schemaRegistry, context, io.env ?? {}),
        isWatching: true,
        url: options.url === undefined ? null : parseUrl(options.url),
        signal: io.signal,
      },
      io,
    )
    try {
      await new Promise<void>((resolve) => {
        if (io.signal.aborted) resolve()
        else io.signal.addEventListener('abort', () => resolve(), { once: true })
      })
    } finally {
      stopCollecting()
      await running.close()
    }
  },
})

function isLoopback(host: string): boolean {
  return host === 'localhost' || host === '::1' || (isIP(host) === 4 && host.startsWith('127.'))
}

function parseUrl(input: string): URL {
  const url = URL.canParse(input) ? new URL(input) : null
  if (url !== null && /^https?:$/.test(url.protocol) && url.pathname === '/') return url
  throw new UsageError(`--url '${input}' is not a valid URL: write https://console.example.com`)
}
