// `samsa mqtt end-session`: ends the session of one client, or all that fit a description.

import { printable } from '@samsa/base/text'
import { counted } from '@samsa/kafka-client/counted'
import { endSession, endSessions, mqttItems, type SessionInfo } from '@samsa/kafka-client/mqtt'
import { defineClientCommand } from '../command/client-command.ts'
import { confirm, yesOption } from '../command/confirm.ts'
import { write } from '../command/io.ts'
import { mqttClientNames } from '../command/name-sources.ts'
import { selectNames, withNameSuggestion } from '../command/named-things.ts'
import { duration, flag, text } from '../command/options.ts'
import { UsageError } from '../errors.ts'
import { note, printJson } from '../format/print.ts'

export const mqttEndSession = defineClientCommand({
  positionals: '[client-id|pattern]',
  positionalsMax: 1,
  options: {
    match: text('PATTERN', 'All whose client id fits; * stands for any text.'),
    user: text('NAME', 'All of this user.'),
    offlineFor: duration('DURATION', 'All that have been offline for at least so long.'),
    dryRun: flag('Only list the client ids that these options choose.'),
    yes: yesOption,
  },
  notes: `Its will is published. The client can connect again, unless its user is removed first.
A session must fit all options that are given. Needs Alter on the cluster; with options also
Describe.

Examples:
  samsa mqtt end-session lamp-7
  samsa mqtt end-session 'test-*' --dry-run
  samsa mqtt end-session --match 'app-*' --offline-for 30d`,
  async run(invocation) {
    const { options, positionals, cluster, io, json } = invocation
    const [clientId] = positionals
    const { match, user, offlineFor: offlineMsMin, dryRun } = options
    if (
      [match, user, offlineMsMin].every((one) => one === undefined) ===
      (clientId === undefined)
    ) {
      throw new UsageError('give either a client id, or --match, --user or --offline-for')
    }
    const source = mqttClientNames(cluster)
    const selected = clientId === undefined ? undefined : await selectNames(source, [clientId])
    if (clientId !== undefined && selected?.isSingle) {
      if (dryRun) throw new UsageError('--dry-run does not go with a client id')
      await confirm(invocation, () => [
        `Client ${clientId} will lose its connection, subscriptions and queued messages.`,
      ])
      await withNameSuggestion(source, clientId, () => endSession(cluster, clientId))
      if (json) return await printJson(io, { clientId, ended: true })
      return await write(io.stdout, `session of ${clientId} ended\n`)
    }
    const principal = user && `User:${user.replace(/^User:/, '')}`
    const matching = selected && new Set(selected.names)
    const chosen = (await mqttItems(cluster, 'sessions', '')).filter(
      (one) =>
        // A shared subscription ends with its last member.
        one.principal !== '' &&
        one.principal === (principal ?? one.principal) &&
        (one.offlineMs ?? -1) >= (offlineMsMin ?? -1) &&
        (matching?.has(one.clientId) ?? fits(one.clientId, match ?? '*')),
    )
    const clientIds = chosen.map((one) => one.clientId)
    if (dryRun) {
      if (json) await printJson(io, { chosen: clientIds })
      else await write(io.stdout, clientIds.map((id) => `${printable(id)}\n`).join(''))
      return await note(io, `nothing was changed; ${counted(chosen.length, 'session')} would end`)
    }
    await confirm(invocation, () => lossesOf(chosen))
    const ended = await endSessions(cluster, { clientIds, principal, offlineMsMin })
    if (json) await printJson(io, { ended })
    else await write(io.stdout, `${counted(ended.length, 'session')} ended\n`)
  },
})

function lossesOf(sessions: readonly SessionInfo[]): string[] {
  if (sessions.length === 0) return []
  const connected = sessions.filter(({ connection }) => connection !== null).length
  const who = `${counted(sessions.length, 'client')} (${connected} connected)`
  return [`${who} will lose connections, subscriptions and queued messages.`]
}

function fits(id: string, pattern: string): boolean {
  const [first = '', ...parts] = pattern.split('*')
  const last = parts.pop()
  if (last === undefined) return id === first
  let at = first.length
  for (const part of parts) {
    const found = id.indexOf(part, at)
    if (found === -1) return false
    at = found + part.length
  }
  return id.startsWith(first) && id.slice(at).endsWith(last)
}
