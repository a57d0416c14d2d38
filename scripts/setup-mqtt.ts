// Installs into .cache/mqtt what `npm run suite -- mqtt` and `npm run bench -- mqtt` need:
// Mosquitto, and three clients with their own suites. Arguments choose parts. Idempotent: leaves
// alone what is there. Nothing that ships needs any of it.

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { installFromCondaForge, installParts, installPython, replaceIn } from './setup-commands.ts'

const suites = ['paho-mqtt==2.2.0', 'gmqtt==0.8.0', 'aiomqtt==2.5.1']
const packages = [
  ...suites,
  'anyio==4.17.0',
  'pytest==8.4.2',
  'pytest-asyncio==1.5.0',
  'pytest-timeout==2.4.0',
]

const pahoSetup = `import os, sys, unittest.mock, tests.test_mqttv5 as suite
sys.modules['mqtt'] = sys.modules['mqtt.brokers'] = unittest.mock.MagicMock()
suite._TestBase._start_broker = suite._TestBase.tearDownClass = classmethod(lambda *a, **k: None)
suite._TestBase._test_broker_port = int(os.environ['PORT'])
`

/** Points each suite at PORT on loopback. Unchanged, two of them can go to public brokers. */
function installSuites(dir: string): void {
  installPython(dir, packages, suites)
  writeFileSync(join(dir, 'paho-mqtt/conftest.py'), pahoSetup)
  const gmqtt = join(dir, 'gmqtt/tests/test_mqtt5.py')
  replaceIn(gmqtt, /^TOKEN = .*/m, 'TOKEN = None')
  replaceIn(gmqtt, /os.getenv\("HOST".*/, '"127.0.0.1"')
  const aiomqtt = join(dir, 'aiomqtt/tests/test_client.py')
  replaceIn(aiomqtt, /^ +(8080|8883),\n/gm, '')
  replaceIn(aiomqtt, /(Client\(\s*HOSTNAME)/g, '$1, int(os.environ["PORT"])')
  replaceIn(aiomqtt, /^HOSTNAME = .*/m, 'import os\nHOSTNAME = "127.0.0.1"')
}

installParts(
  [
    ['mosquitto', 'mosquitto=2.0.20', installFromCondaForge],
    ['mqtt-suites', packages.join(' '), installSuites],
  ],
  process.argv.slice(2),
)
