// The choice among a console's clusters. Switching loads the page anew, so that nothing that was
// loaded or typed for one cluster is left for another.

import { h, type JSX } from 'preact'
import type { ClusterChoice } from '../../session.ts'
import { basePath, type PageLocation } from '../address.ts'

/** Another cluster may not have these views, so its overview is shown instead. */
const ofOverview = ['nodes', 'partitions', 'connectors']

export function clusterSwitcher(
  clusters: ClusterChoice | null,
  { path: [view = ''] }: PageLocation,
): JSX.Element | null {
  if (clusters === null) return null
  const { current, names } = clusters
  const onChange = (event: Event) => {
    const select = event.target as HTMLSelectElement
    const root = basePath.slice(0, -current.length) + select.value
    // The back button may restore this page as it is left.
    select.value = current
    location.assign(`${root}/${ofOverview.includes(view) ? '' : encodeURIComponent(view)}`)
  }
  return h(
    'select',
    { class: 'switcher', 'aria-label': 'Cluster', value: current, onChange },
    names.map((name) => h('option', { key: name, value: name }, name)),
  )
}
