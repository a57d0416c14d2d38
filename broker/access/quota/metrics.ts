// Metrics of quotas; the help texts have Kafka's names (the MBeans kafka.server:type=Produce,
// Fetch, Request and ControllerMutation). Read when they are scraped. Only some accounts have
// metrics of their own, because clients choose their names.

import {
  countersIn,
  gaugesIn,
  type MetricsRegistry,
  type Sample,
} from '../../runtime/prometheus.ts'
import { type Account } from './account.ts'
import type { ClientQuotas, QuotaKind } from './client-quotas.ts'
import { shownAccountsMax } from './limits.ts'
import type { QuotaKey } from './quota-table.ts'

const msPerSecond = 1000
const kinds: Readonly<Record<QuotaKey, QuotaKind>> = {
  producer_byte_rate: 'Produce',
  consumer_byte_rate: 'Fetch',
  request_percentage: 'Request',
  controller_mutation_rate: 'ControllerMutation',
}
/** Labels of an account; empty if the quota does not distinguish them, as in Kafka. */
const labelNames = ['type', 'user', 'client_id'] as const

export function registerQuotaMetrics(
  registry: MetricsRegistry,
  quotas: ClientQuotas,
  monotonicMs: () => number,
): void {
  const [gauge, counter] = [gaugesIn(registry), countersIn(registry)]
  const totals = Object.entries(quotas.totals)
  counter(
    'samsa_quota_throttled_responses_total',
    'Responses whose client was told to wait.',
    ['type'],
    () => totals.map(([type, { throttled }]) => [type, throttled]),
  )
  counter(
    'samsa_quota_throttle_seconds_total',
    'Time that clients were told to wait.',
    ['type'],
    () => totals.map(([type, { throttleMs }]) => [type, throttleMs / msPerSecond]),
  )
  gauge(
    'samsa_quota_accounts',
    'Users and client ids that a quota accounts for.',
    () => quotas.accountCount,
  )
  const ofAccounts = (name: string, help: string, read: (account: Account) => number) =>
    gauge(name, help, labelNames, () => shown(quotas, read))
  ofAccounts(
    'samsa_quota_rate',
    'byte-rate, request-time (ms a second) or mutation-rate of a client, over ten seconds.',
    (account) => account.rate(monotonicMs()),
  )
  ofAccounts(
    'samsa_quota_limit',
    'What the client is held to, in the unit of samsa_quota_rate.',
    (account) => account.limit,
  )
  ofAccounts(
    'samsa_quota_throttle_seconds',
    'throttle-time: how long the client was last told to wait.',
    (account) => account.throttleMs / msPerSecond,
  )
}

function* shown(quotas: ClientQuotas, read: (account: Account) => number): Iterable<Sample> {
  let count = 0
  for (const account of quotas.accounts) {
    if (count++ >= shownAccountsMax) return
    yield [kinds[account.key], account.user ?? '', account.clientId ?? '', read(account)]
  }
}
