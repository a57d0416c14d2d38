// For `node --import`: adds the example's row to the table of features, in every thread.

import { registerHooks } from 'node:module'

registerHooks({
  load(url, context, next) {
    const loaded = next(url, context)
    if (!url.endsWith('/broker/features/table.ts')) return loaded
    const table = Buffer.from(loaded.source as Uint8Array).toString()
    const row = `import { notes } from '${import.meta.resolve('./feature.ts')}'\n`
    return { ...loaded, source: row + table.replace('Feature[] = [', '$&notes, ') }
  },
})
