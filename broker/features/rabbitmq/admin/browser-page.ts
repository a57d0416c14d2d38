// The answer to a person who opens the management port in a browser, where RabbitMQ has its UI. It
// needs no log-in, so it contains nothing of the request or the cluster but the console's URL.

import type { IncomingMessage } from 'node:http'
import type { ApiResponse } from '../../../network/http-api.ts'

const page = `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>Samsa</title>
<h1>This is Samsa's management API</h1>
<p>This port serves RabbitMQ's management API under <code>/api/</code>, and has no user interface.
<p>Queues, exchanges and connections are shown in Samsa's web console. To start it, run
<code>samsa console --bootstrap-server HOST:PORT</code> with a Kafka address of this cluster, and
open the address that it prints.
<p>If a console runs already, set <code>samsa.console.url</code> on the brokers. This page then
redirects to it.
</html>
`

export function browserPage(consoleUrl: string | null): ApiResponse {
  if (consoleUrl === null) return { status: 404, body: Buffer.from(page) }
  return { status: 302, body: Buffer.alloc(0), location: new URL(consoleUrl).href }
}

export function isBrowserVisit({ method, url = '', headers }: IncomingMessage): boolean {
  const isRead = method === 'GET' || method === 'HEAD'
  return isRead && !url.startsWith('/api/') && headers.accept?.startsWith('text/html') === true
}
