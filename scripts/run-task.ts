// `npm run GROUP -- [TASK] [arguments]`: starts a task of tasks.ts, or lists the group's tasks.

import assert from 'node:assert'
import { execNode } from './exec-node.ts'
import { type TaskGroup, taskGroups } from './tasks.ts'

function helpOf(groupName: string, { about, defaultTask, tasks }: TaskGroup): string {
  const width = Math.max(...Object.keys(tasks).map((name) => name.length))
  const rows = Object.entries(tasks).map(
    ([name, task]) =>
      `  ${name.padEnd(width)}  ${task.about}${name === defaultTask ? ' (default)' : ''}`,
  )
  const own = Object.keys(tasks).find((name) => tasks[name]?.hasHelp)
  return [
    `${about}\n`,
    `Usage: npm run ${groupName} -- ${defaultTask === undefined ? 'NAME' : '[NAME]'} [options]\n`,
    ...rows,
    ...(own === undefined ? [] : [`\nOptions of one: npm run ${groupName} -- ${own} --help`]),
  ].join('\n')
}

function main([groupName = '', ...args]: readonly string[]): number {
  const group = taskGroups[groupName]
  assert(group !== undefined, `package.json names the unknown group '${groupName}'`)
  const isNamed = args[0]?.startsWith('-') === false
  const name = isNamed ? args[0] : group.defaultTask
  const task = Object.entries(group.tasks).find(([one]) => one === name)?.[1]
  const wantsHelp = args.includes('--help') || args.includes('-h')
  if (wantsHelp && !(isNamed && task?.hasHelp)) {
    console.log(helpOf(groupName, group))
    return 0
  }
  if (task === undefined) {
    const problem = isNamed ? `'${name}' is unknown` : 'a name is missing'
    const choices = Object.keys(group.tasks).join(', ')
    console.error(`npm run ${groupName} -- NAME: ${problem}; choose one of ${choices}`)
    return 2
  }
  return execNode([...task.args, ...args.slice(isNamed ? 1 : 0)], { ...task.env, ...process.env })
}

process.exitCode = main(process.argv.slice(2))
