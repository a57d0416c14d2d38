// The options that change a node's configuration, for `samsa node` and `samsa config check`.

import { repeated, text } from './options.ts'

export const nodeOptions = {
  override: repeated('KEY=VALUE', 'A setting that wins over the file and the environment.'),
  initialControllers: text(
    'LIST',
    'The controllers that found a new cluster, as ID@HOST:PORT,...; the same on each.',
  ),
}
