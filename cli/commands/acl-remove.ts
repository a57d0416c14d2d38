// `samsa acl remove`: removes ACL entries and prints them.

import { listAcls, removeAcls } from '@samsa/kafka-client/access/acls'
import { aclOptions, filtersOf } from '../command/acl-options.ts'
import { defineClientCommand } from '../command/client-command.ts'
import { confirm, yesOption } from '../command/confirm.ts'
import { write } from '../command/io.ts'
import { flag } from '../command/options.ts'
import { CommandError, UsageError } from '../errors.ts'
import { printJson } from '../format/print.ts'
import { textOf } from './acl-list.ts'

export const aclRemove = defineClientCommand({
  positionals: '',
  options: { ...aclOptions, all: flag('Every entry of the cluster.'), yes: yesOption },
  notes: `Removes the entries that 'samsa acl list' shows with the same options: allowing and
denying, literal and prefixed ones, unless an option selects one kind.

Example:
  samsa acl remove --principal User:alice --topic orders`,
  async run(invocation) {
    const { options, cluster, io, json } = invocation
    const filters = filtersOf(options)
    const isAll = filters.every((filter) => Object.keys(filter).length === 0)
    if (isAll !== options.all) {
      throw new UsageError('name the entries to remove, or give --all and nothing else')
    }
    await confirm(invocation, async () => {
      const lists = await Promise.all(filters.map((filter) => listAcls(cluster, filter)))
      return lists.flat().map((acl) => `This removes: ${textOf(acl)}`)
    })
    const removed = await removeAcls(cluster, filters)
    if (removed.length === 0) {
      throw new CommandError("there is no such entry; 'samsa acl list' shows the existing entries")
    }
    if (json) return await printJson(io, removed)
    for (const acl of removed) await write(io.stdout, `removed: ${textOf(acl)}\n`)
  },
})
