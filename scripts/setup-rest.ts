// Installs into .cache/rest what `npm run suite -- rest` needs: schemathesis, and senders that were
// written for Confluent's REST Proxy. Arguments choose parts. Idempotent: leaves alone what is
// there. Nothing that ships needs any of it.

import { join } from 'node:path'
import { installParts, installPython, must } from './setup-commands.ts'

function installSenders(dir: string, wanted: string): void {
  const [ofPython = '', ofNode = '', forV3 = ''] = wanted.split(' ')
  installPython(dir, [ofPython], [])
  // Its client needs only requests; the rest is a framework for agents, for older Pythons.
  const alone = ['--no-deps', '--ignore-requires-python']
  must(join(dir, 'bin/python'), ['-m', 'pip', '-q', 'install', ...alone, forV3])
  must('npm', ['install', '--silent', '--ignore-scripts', '--prefix', dir, ofNode])
}

installParts(
  [
    ['schemathesis', 'schemathesis==4.32.5', (dir, wanted) => installPython(dir, [wanted], [])],
    [
      'proxy-senders',
      'nlp-kafka-rest-api==1.0.0 kafka-rest@0.0.5 kafka-mcp==0.3.0',
      installSenders,
    ],
  ],
  process.argv.slice(2),
)
