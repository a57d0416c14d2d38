// `npm run suite -- hostile`: runs the attacks, and turns --check into SAMSA_TEST_FIGURES=check.

import { execNode } from './exec-node.ts'
import { vitestMain } from './tasks.ts'

const help = `Attacks a node of its own beside an honest client, and prints memory use and latency.

Usage: npm run suite -- hostile [--check] [options of vitest]

  --check  also fails on time and memory, which needs an idle machine`

function main(args: readonly string[]): number {
  if (args.includes('--help')) {
    console.log(help)
    return 0
  }
  const env = { ...process.env, ...(args.includes('--check') && { SAMSA_TEST_FIGURES: 'check' }) }
  const others = args.filter((arg) => arg !== '--check')
  const vitest = ['run', '--project', 'conformance', 'test/conformance/hostile', ...others]
  return execNode([vitestMain, ...vitest], env)
}

process.exitCode = main(process.argv.slice(2))
