// The row of KafkaPolicy. A policy is replaced as a whole, so it is written only if it differs.

import { path } from '@samsa/kafka-client/schema-registry/registry'
import type { QueueInfo } from '@samsa/proto/kafka/management'
import { deletingRecords } from '../../kube/event-recorder.ts'
import { kinds } from '../../kube/objects.ts'
import { type KafkaPolicy, kafkaPolicy } from '../../resources/kafka-policy.ts'
import { good } from '../../status/conditions.ts'
import { isOwnVhost } from '../tenant-limits.ts'
import { isSame } from '../write-status.ts'
import { adoptedOf, created, isEmpty, recreated, type Table } from './declaration.ts'
import { management, reconcileVhost } from './requests.ts'
import type { Outcome, Pass, Row } from './row.ts'

/** These reach the messages that a queue has already, as message-ttl does not. */
const limits = ['max-length', 'max-length-bytes', 'max-age', 'expires']

const nameOf = ({ spec, metadata }: KafkaPolicy) => spec.name ?? metadata.name

function urlOf(policy: KafkaPolicy): string {
  const { operatorPolicy, vhost } = policy.spec
  return path`/api/${operatorPolicy ? 'operator-policies' : 'policies'}/${vhost}/${nameOf(policy)}`
}

export const policyRow: Row<KafkaPolicy> = {
  kind: kinds.kafkaPolicy,
  definition: kafkaPolicy,
  identity: (policy) => ({
    noun: policy.spec.operatorPolicy ? 'operator policy' : 'policy',
    vhost: policy.spec.vhost,
    name: nameOf(policy),
  }),
  needs: () => [],
  // A pattern can match any queue of its vhost, and operator policies are the owner's limits.
  isWithin: (tenant, { spec }) => isOwnVhost(tenant, spec.vhost) && !spec.operatorPolicy,
  foreign: () => [],
  keep,

  async remove(pass, policy) {
    if ((await management.find(pass, urlOf(policy))) === null) return null
    await pass.announce(pass.what)
    await management.remove(pass, urlOf(policy))
    return null
  },
}

async function keep(
  pass: Pass,
  policy: KafkaPolicy,
  predecessor: KafkaPolicy | undefined,
): Promise<Outcome<KafkaPolicy>> {
  const { spec, status: before = {} } = policy
  const { vhost, pattern, applyTo, priority, pruneAdopted = false } = spec
  const [name, isKnown] = [nameOf(policy), before.name !== undefined]
  const present = await management.find<{ definition: Table }>(pass, urlOf(policy))
  const has = present?.definition ?? before.adoptedDefinition ?? {}
  const former = predecessor?.status ?? before
  const known = { isKnown: former.name !== undefined, adopted: former.adoptedDefinition }
  const adopted = pruneAdopted ? {} : adoptedOf(has, spec.definition, known)
  const definition = { ...adopted, ...spec.definition }
  const desired = { pattern, 'apply-to': applyTo, priority, definition }
  if (!isSame(present, { ...present, ...desired })) {
    await reconcileVhost(pass, vhost)
    const isSameScope = isSame(present, { ...present, ...desired, definition: has })
    await warnOfLimits(pass, vhost, isSameScope ? has : {}, definition)
    await management.call(pass, 'PUT', urlOf(policy), desired)
    const note = `changed ${pass.what} to ${JSON.stringify(desired)}`
    const changed = { type: 'Normal', reason: 'PolicyChanged', action: 'Configure', note } as const
    await pass.record(present === null ? created('Policy', pass.what) : changed)
  }
  return {
    finding: good('Ready'),
    status: { name, ...(!isEmpty(adopted) && { adoptedDefinition: adopted }) },
    loss: isKnown && present === null ? recreated('Policy', pass.what) : null,
  }
}

/** Only the brokers match patterns, so any queue of the vhost with messages counts. */
async function warnOfLimits(pass: Pass, vhost: string, before: Table, after: Table) {
  const isLooser = (key: string) => Number(after[key]) > Number(before[key])
  const stricter = limits.filter(
    (key) => key in after && after[key] !== before[key] && !isLooser(key),
  )
  if (stricter.length === 0) return
  const url = path`/api/queues/${vhost}?partial=true&columns=messages`
  const queues = await management.call<Pick<QueueInfo, 'messages'>[]>(pass, 'GET', url)
  if (queues.every(({ messages }) => messages === 0)) return
  const set = stricter.map((key) => `${key}=${JSON.stringify(after[key])}`).join(', ')
  await pass.record(deletingRecords(`${pass.what} sets ${set}: its queues may drop messages`))
}
