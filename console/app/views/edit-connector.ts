// The dialog that edits a connector's config as JSON. The worker validates the config for the
// preview, and the console's server puts the masked secrets back.

import { Fragment, h, type JSX } from 'preact'
import { useState } from 'preact/hooks'
import type { ConfigPreview, ConnectorView } from '../../connect/types.ts'
import { Dialog, field } from '../parts/dialog.ts'
import { name } from '../parts/elements.ts'
import { usePreview, warning } from '../parts/preview.ts'
import { send } from '../server.ts'
import { visible } from '../text/format.ts'

export interface EditConnectorProps {
  readonly path: string
  readonly view: ConnectorView
  readonly reload: () => void
  readonly onClose: () => void
}

export function EditConnector({ path, view, reload, onClose }: EditConnectorProps): JSX.Element {
  const [text, setText] = useState(() =>
    JSON.stringify(view.config, Object.keys(view.config).toSorted(), 2),
  )
  const { config, problem } = parsed(text)
  const input = { config, version: view.version }
  const { found, step } = usePreview<ConfigPreview>(`${path}/config/preview`, input)
  const isApplicable =
    found === undefined || (found.errors.length === 0 && found.changes.length > 0)
  const apply = async ({ changes }: ConfigPreview) => {
    await send(`${path}/config`, { ...input, changes }).finally(reload)
  }
  return h(
    Dialog,
    {
      title: `Edit ${visible(view.name)}`,
      action: found === undefined ? 'Preview' : 'Apply changes',
      isReady: problem === null && isApplicable,
      preview:
        problem === null ? (found === undefined ? null : previewOf(found)) : warning(problem),
      onAction: () => step(apply),
      onClose,
    },
    field({
      label: 'Config',
      value: text,
      onInput: setText,
      isLong: true,
      rows: 14,
      hint: `A secret that you leave as ${view.mask} keeps its value.`,
    }),
  )
}

function parsed(text: string): { config: unknown; problem: string | null } {
  try {
    return { config: JSON.parse(text), problem: null }
  } catch (error) {
    return { config: null, problem: `The config is not valid JSON: ${(error as Error).message}` }
  }
}

function previewOf({ changes, errors }: ConfigPreview): JSX.Element {
  const shown = (value: string | null) => (value === null ? 'not set' : visible(value))
  const outcome =
    changes.length === 0 ? 'Nothing changes.' : 'The connector and its tasks will restart.'
  return h(
    Fragment,
    null,
    errors.map(({ key, message }) => warning(`“${key}”: ${message}`)),
    changes.map(({ key, from, to }) =>
      h(
        'p',
        { key },
        name(key),
        ': ',
        h('del', null, shown(from)),
        ' → ',
        h('ins', null, shown(to)),
      ),
    ),
    errors.length === 0 ? h('p', null, outcome) : null,
  )
}
