// `npm run gen`: writes the generated pages, gRPC modules, resource definitions and dashboard, and
// the version where it is repeated. They are committed; tests check that they are up to date.

import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { commandsFile, commandsPage } from './gen-commands.ts'
import { compatibilityFile, compatibilityPage } from './gen-compatibility.ts'
import { configurationFile, configurationPage } from './gen-configuration.ts'
import { monitoringFiles } from './gen-dashboard.ts'
import { grpcFiles } from './gen-grpc.ts'
import { resourceFiles } from './gen-resources.ts'
import { versionedFiles } from './gen-version.ts'

const made = [
  ...(await grpcFiles()),
  { path: commandsFile, text: commandsPage() },
  { path: compatibilityFile, text: compatibilityPage() },
  { path: configurationFile, text: configurationPage() },
  ...resourceFiles(),
  ...monitoringFiles(),
  ...versionedFiles(),
]

for (const { path, text } of made) {
  mkdirSync(dirname(path), { recursive: true })
  writeFileSync(path, text)
  console.log(`gen: ${path}`)
}
