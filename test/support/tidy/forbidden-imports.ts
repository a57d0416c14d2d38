// Checks an import against the table in import-rules.ts.

import { layers } from './import-rules.ts'
import type { Layer } from './layer.ts'

/** Pure, so that every layer may use them. */
const everywhere = [
  'proto/address.ts',
  'proto/node-brokers.ts',
  'base/limited-tasks.ts',
  'base/with-timeout.ts',
  'base/logger.ts',
  'base/text.ts',
  'base/json-shape.ts',
  'base/edit-distance.ts',
  'base/backoff.ts',
  'base/routes.ts',
  'base/search.ts',
]

function layerOf(path: string): Layer | undefined {
  let best: Layer | undefined
  for (const layer of layers) {
    if (isWithin(path, layer.path) && layer.path.length > (best?.path.length ?? -1)) best = layer
  }
  return best
}

/** Why an import is forbidden; undefined when it is not. */
export function forbidden(
  from: string,
  imported: { readonly target: string; readonly isOwn: boolean; readonly isType: boolean },
): string | undefined {
  const layer = layerOf(from)
  if (layer === undefined) return 'its folder has no entry in import-rules.ts'
  const { values = [], types = [], packages = [] } = layer
  if (!imported.isOwn) {
    // Type imports have no run-time cost and grant no access.
    if (imported.isType || packages.includes('*') || packages.includes(imported.target)) {
      return undefined
    }
    return `${layer.path} may not use ${imported.target}`
  }
  // Open to all protocols and features. The order of the rooms keeps out those below.
  const rules = from.startsWith('broker/') ? ['broker/protocols/shared/rules'] : []
  const allowed = [...values, ...rules, ...everywhere, ...(imported.isType ? types : [])]
  if ([layer.path, ...allowed].some((path) => isWithin(imported.target, path))) return undefined
  const how = imported.isType ? 'types of ' : ''
  return `${layer.path} may not import ${how}${imported.target}`
}

function isWithin(path: string, folderOrFile: string): boolean {
  return path === folderOrFile || path.startsWith(`${folderOrFile}/`)
}
