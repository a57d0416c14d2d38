// A worker process of job-model.test.ts. A job's data says what it does.

import { appendFileSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import { connect, type Job } from '@samsa/client/client'

export interface Data {
  readonly n: number
  /** Attempts that throw. */
  readonly failures: number
  readonly ms: number
}

const [bootstrap = '', file = ''] = process.argv.slice(2)
const client = await connect({ bootstrap, requestTimeoutMs: 120_000, onWarning() {} })

async function run({ data, attempt, updateProgress, getChildrenValues }: Job<Data>) {
  appendFileSync(file, `${data.n}\n`)
  void updateProgress(data.n)
  await delay(data.ms)
  if (attempt <= data.failures) throw new Error(`job ${data.n} fails`)
  return [data.n, ...Object.values(await getChildrenValues())]
}

for (const name of ['a', 'b', 'paused']) {
  const queue = await client.queue<Data>(name)
  queue.work(run, { concurrency: 8, retries: 1, backoff: 10, onError() {} })
}
