// A JVM that runs the commands of mqadmin one after the other, which saves a second for each.

import type { ChildProcess } from 'node:child_process'
import { createInterface } from 'node:readline'
import { SerialTasks } from '@samsa/base/limited-tasks'
import { exitOf, start } from '../conformance/processes.ts'
import { compile, jvmArguments, temporaryHome } from './programs.ts'

export class MqAdmin {
  readonly #child: ChildProcess
  readonly #lines: AsyncIterator<string>
  readonly #ended: Promise<void>
  readonly #turns = new SerialTasks()

  static async start(nameServer: string): Promise<MqAdmin> {
    const home = temporaryHome()
    const main = await compile('server', home.path, 'server/MqAdmin.java')
    const env = { ROCKETMQ_HOME: home.path, NAMESRV_ADDR: nameServer }
    return new MqAdmin(start('java', [...jvmArguments('server', home.path), main], { env }), home)
  }

  private constructor(child: ChildProcess, home: Disposable) {
    if (child.stdout === null) throw new Error('mqadmin has no output')
    this.#child = child
    this.#lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]()
    this.#ended = exitOf(child).then(() => home[Symbol.dispose]())
  }

  /** The output with its errors. Spaces separate the arguments. */
  attempt(command: string): Promise<string> {
    return this.#turns.run(async () => {
      this.#child.stdin?.write(`${command.replaceAll(' ', '\t')}\n`)
      const lines: string[] = []
      for (;;) {
        const { done, value } = await this.#lines.next()
        if (done) throw new Error(`mqadmin has ended at ${command}:\n${lines.join('\n')}`)
        if (value === '\0') return lines.join('\n')
        lines.push(value)
      }
    })
  }

  /** Throws if the command has printed a stack, or its usage. */
  async run(command: string): Promise<string> {
    const text = await this.attempt(command)
    if (/^(\tat |usage: |\[error\])/m.test(text)) throw new Error(`${command} failed:\n${text}`)
    return text
  }

  /** The words of each line below the line of headings, up to an empty line. */
  async table(command: string): Promise<string[][]> {
    const [, rows = ''] = /^#[^\n]*\n(.*?)(\n\n|$(?![^]))/ms.exec(await this.run(command)) ?? []
    return rows.split('\n').flatMap((row) => (row.trim() === '' ? [] : [row.trim().split(/\s+/)]))
  }

  async close(): Promise<void> {
    this.#child.kill('SIGKILL')
    await this.#ended
  }
}
