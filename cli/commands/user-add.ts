// `samsa user add`: sets a user's SCRAM password or access key. It is read from a file, standard
// input or a prompt, never from an argument.

import { readFileSync } from 'node:fs'
import { fileText } from '@samsa/base/text'
import { listAccessKeys, setAccessKey } from '@samsa/kafka-client/access/access-keys'
import { saltedCredential } from '@samsa/kafka-client/access/scram'
import { alterScram, describeScram } from '@samsa/kafka-client/access/users'
import { defineClientCommand } from '../command/client-command.ts'
import { warningPrinter, write } from '../command/io.ts'
import { checkUser } from '../command/names.ts'
import { choice, flag, integer, text, withDefault } from '../command/options.ts'
import { readSecret, secretOf } from '../command/secret.ts'
import { hasKnownSettings } from '../command/user-settings.ts'
import { CommandError } from '../errors.ts'
import { printJson } from '../format/print.ts'

export const userAdd = defineClientCommand({
  positionals: '<user>',
  positionalsMin: 1,
  positionalsMax: 1,
  options: {
    mechanism: withDefault(
      choice(['SCRAM-SHA-256', 'SCRAM-SHA-512'], 'How the user logs in.'),
      'SCRAM-SHA-512',
    ),
    iterations: withDefault(
      integer('COUNT', 'How often the password is hashed.', { min: 4096, max: 16_384 }),
      8192,
    ),
    passwordFile: text('FILE', 'The password is the first line of this file.'),
    accessKey: flag("The name and the password are also the keys of RocketMQ's clients."),
  },
  notes: `Without --password-file, prompts for the password or, if standard input is not a
terminal, reads its first line. Only a salted hash is sent to the brokers. Replaces the user's
existing password for the mechanism.

With --access-key, the brokers get and store the password itself, because RocketMQ's signatures
cannot be checked without it. It replaces all passwords of the user, and is valid for both
mechanisms, with 4096 iterations.

Examples:
  samsa user add alice
  samsa user add alice --password-file /run/secrets/alice
  pwgen 32 1 | samsa user add alice
  samsa user add orders-app --access-key`,
  async run({ options, positionals, cluster, io, json }) {
    const [name = ''] = positionals
    checkUser(name)
    const { passwordFile, iterations, mechanism } = options
    const password =
      passwordFile === undefined
        ? await readSecret(io, `Password of ${name}`)
        : secretOf(contentOf(passwordFile), passwordFile)
    if (password !== password.trim()) warningPrinter(io)('a space at an end of the password counts')
    const hasSettings = await hasKnownSettings(cluster, name, io)
    if (hasSettings && (await describeScram(cluster, name)).length === 0) {
      warningPrinter(io)(`the name ${name} has settings already: 'samsa user describe' shows them`)
    }
    if (options.accessKey) {
      await setAccessKey(cluster, { user: name, secretKey: password })
      if (json) return await printJson(io, { user: name, hasAccessKey: true })
      return await write(io.stdout, `user ${name} can log in by its access key, and by SCRAM\n`)
    }
    const hadAccessKey = (await listAccessKeys(cluster)).has(name)
    const credential = await saltedCredential(mechanism, password, iterations)
    await alterScram(cluster, name, { set: [credential], remove: [] })
    if (hadAccessKey) {
      warningPrinter(io)(`RocketMQ's clients cannot log in as ${name} any more: add --access-key`)
    }
    if (json) return await printJson(io, { user: name, mechanism, iterations })
    await write(io.stdout, `user ${name} can log in by ${mechanism}\n`)
  },
})

function contentOf(file: string): string {
  try {
    return fileText(readFileSync(file))
  } catch (error) {
    throw new CommandError(`the password cannot be read: ${(error as Error).message}`)
  }
}
