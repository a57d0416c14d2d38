// The command line's hints, which the client library's errors do not have.

import { readdirSync, readFileSync } from 'node:fs'
import { messageWithHint } from '@samsa/cli/command/hints'
import { CommandError, MistypedNameError } from '@samsa/cli/errors'
import { withHintKey } from '@samsa/kafka-client/client-error'
import { ConnectionError, KafkaError, UnreachableError } from '@samsa/kafka-client/errors'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { expect, it } from 'vitest'

function refusedAt(address: string): Error {
  const refused = new ConnectionError(`nothing listens at ${address}`)
  return new UnreachableError(refused.message, {
    cause: withHintKey(refused, 'connection-refused'),
  })
}

it('names the next node of a cluster on this machine, and samsa dev only there', () => {
  expect(messageWithHint(refusedAt('127.0.0.1:9092'))).toMatch(/127\.0\.0\.1:9093.*'samsa dev'/)
  expect(messageWithHint(refusedAt('kafka:9092'))).toBe(
    'nothing listens at kafka:9092; name another broker with --bootstrap-server',
  )
})

it('puts the hint after the cause that a message quotes, and none beside a suggestion', () => {
  const cause = new KafkaError(errorCodes.GROUP_ID_NOT_FOUND, 'group a')
  expect(messageWithHint(new CommandError(`${cause.message}; 3 were done`, 1, { cause }))).toBe(
    `${cause.message}; 'samsa group list' shows the groups; 3 were done`,
  )
  expect(messageWithHint(new CommandError('something else', 1, { cause }))).toBe('something else')
  expect(messageWithHint(new MistypedNameError(cause.reason, 'b', cause))).not.toContain('samsa')
})

it.each([
  ['NOT_ENOUGH_REPLICAS', 'samsa cluster status'],
  ['COORDINATOR_LOAD_IN_PROGRESS', 'samsa cluster status'],
  ['TOPIC_AUTHORIZATION_FAILED', 'samsa acl add'],
] as const)('answers %s with the command %s', (name, command) => {
  expect(messageWithHint(new KafkaError(errorCodes[name], 'topic a'))).toContain(`'${command}'`)
})

it('the client library names no connection option and no samsa dev', () => {
  const files = readdirSync('kafka-client', { recursive: true, encoding: 'utf8' })
  const lines = files
    .filter((file) => file.endsWith('.ts'))
    .flatMap((file) => readFileSync(`kafka-client/${file}`, 'utf8').split('\n'))
    .filter((line) => !/^\s*(\/\/|\/?\*)/.test(line))
  const hint = /samsa dev|--(bootstrap-server|command-config|request-timeout|if-not-exists)/
  expect(lines.filter((line) => hint.test(line))).toEqual([])
})
