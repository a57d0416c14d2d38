// `samsa config set`: sets configs or resets them to their defaults, all of them or none.

import { plainChanges } from '@samsa/kafka-client/topics/config-units'
import { type ConfigChange, changeConfigs, describe } from '@samsa/kafka-client/topics/configs'
import { parsePair } from '../command/arguments.ts'
import { defineClientCommand } from '../command/client-command.ts'
import { readProperties } from '../command/client-config.ts'
import { resourceOf, resourceOptions } from '../command/config-resource.ts'
import { yesOption } from '../command/confirm.ts'
import { confirmConfigs } from '../command/confirm-configs.ts'
import { write } from '../command/io.ts'
import { flag, repeated, text } from '../command/options.ts'
import { isSecretConfig } from '../command/secret.ts'
import { UsageError } from '../errors.ts'
import { printJson } from '../format/print.ts'

export const configSet = defineClientCommand({
  positionals: '[name=value]...',
  options: {
    ...resourceOptions,
    file: text('FILE', 'More of them, a line each: for secrets, which are no arguments.'),
    delete: repeated('NAME', 'A config to put back to its default.'),
    validateOnly: flag('Only check that the change could be made.'),
    yes: yesOption,
  },
  notes: `Times and sizes take units: 500ms, 10s, 5m, 2h, 7d; 500kB, 50MB, 1.5GB, 64MiB.

Example:
  samsa config set --topic orders retention.ms=7d --delete max.message.bytes`,
  async run({ options, positionals, cluster, context, io, json }) {
    const resource = resourceOf(options)
    const inFile = options.file === undefined ? [] : readProperties(options.file, '--file')
    const configChanges: ConfigChange[] = [
      ...positionals.map((pair) => {
        const [name, value] = parsePair('argument', pair)
        if (!isSecretConfig(name)) return { name, value }
        throw new UsageError(`${name} would be seen in the list of processes: give it by --file`)
      }),
      ...inFile.map(({ key: name, value }) => ({ name, value })),
      ...options.delete.map((name) => ({ name, value: null })),
    ]
    const changes = plainChanges(configChanges)
    if (changes.length === 0) throw new UsageError('nothing to change: give name=value or --delete')
    const yes = options.yes || options.validateOnly
    await confirmConfigs({ cluster, context, io, options: { yes } }, [resource], configChanges)
    await changeConfigs(cluster, resource, changes, options.validateOnly)
    if (json) return await printJson(io, { ...resource, changes })
    const done = options.validateOnly ? 'could be changed' : 'changed'
    await write(io.stdout, `configs of ${describe(resource)} ${done}\n`)
  },
})
