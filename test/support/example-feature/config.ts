// The example feature's topic and config.

import type { ConfigSection } from '@samsa/broker/config/catalog'
import { string } from '@samsa/broker/config/definition'

export const topic = '__notes'

export const config: ConfigSection<{ readonly prefix: string }> = {
  keys: () => [
    string('samsa.notes.prefix', '', 'low', {
      dynamic: 'cluster-wide',
      effective: 'Text before each note.',
    }),
  ],
  read: (values) => ({ prefix: values.string('samsa.notes.prefix') ?? '' }),
}
