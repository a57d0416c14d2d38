// Names, labels and annotations of converted resources and their templates. Owner references and
// finalizers are never copied, so deleting Strimzi's resources deletes none of ours.

import { group, version } from '../resources/resource.ts'
import { compact, type Fields, type PlainObject } from './fields.ts'
import type { Source } from './sources.ts'

/** Helm, Argo CD and Flux would delete an object that has their marks and is not in their files. */
const ownersMark =
  /(^|\.)(strimzi\.io|samsa\.io|helm\.sh|argoproj\.io|fluxcd\.io)\/|^app\.kubernetes\.io\/(name|instance|managed-by)$/
/** These say nothing that the converted resource lacks. */
const spent =
  /^strimzi\.io\/(cluster|kraft|node-pools)$|^kubectl\.kubernetes\.io\/last-applied-configuration$/

export function resourceOf(
  source: Source,
  kind: string,
  name: string,
  spec: PlainObject,
): PlainObject {
  const { namespace, root } = source
  const metadata = compact({ name, namespace, ...marksOf(root.part('metadata')) })
  return { apiVersion: `${group}/${version}`, kind, metadata, spec: compact(spec) }
}

export function templateOf(template: Fields, inherited: PlainObject = {}): PlainObject | undefined {
  return compact({ metadata: marksOf(template.part('metadata'), inherited) })
}

export function labelsOf({ root }: Source): PlainObject {
  return kept(root.part('metadata').part('labels')) ?? {}
}

function marksOf(metadata: Fields, inherited: PlainObject = {}): PlainObject | undefined {
  return compact({
    labels: compact({ ...inherited, ...kept(metadata.part('labels')) }),
    annotations: kept(metadata.part('annotations')),
  })
}

export function leaveAnnotations({ root }: Source, why: string): void {
  const annotations = root.part('metadata').part('annotations')
  for (const key of annotations.keys) if (!spent.test(key)) annotations.leave(key, why)
}

function kept(marks: Fields): PlainObject | undefined {
  const entries = marks.keys.map((key) => {
    const value = marks.text(key)
    if (spent.test(key)) return [key, undefined]
    if (!ownersMark.test(key)) return [key, value]
    return [key, marks.report('left out', key, 'belongs to the tool that manages the original')]
  })
  return compact(Object.fromEntries(entries))
}
