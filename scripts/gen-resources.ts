// Makes the definitions of the custom resources in the chart, and docs/reference/RESOURCES.md. `npm
// run gen` writes them; a test checks them against operator/resources.

import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { kafkaCluster } from '@samsa/operator/resources/kafka-cluster'
import { kafkaExchange } from '@samsa/operator/resources/kafka-exchange'
import { kafkaMirror } from '@samsa/operator/resources/kafka-mirror'
import { kafkaPolicy } from '@samsa/operator/resources/kafka-policy'
import { kafkaQueue } from '@samsa/operator/resources/kafka-queue'
import { kafkaSchema } from '@samsa/operator/resources/kafka-schema'
import { kafkaTopic } from '@samsa/operator/resources/kafka-topic'
import { kafkaUser } from '@samsa/operator/resources/kafka-user'
import { openApi } from '@samsa/operator/resources/openapi'
import {
  customResourceDefinition,
  type ResourceDefinition,
} from '@samsa/operator/resources/resource'
import { yaml } from './yaml.ts'

const root = dirname(dirname(fileURLToPath(import.meta.url)))
const resources: readonly ResourceDefinition[] = [
  kafkaCluster,
  kafkaTopic,
  kafkaUser,
  kafkaMirror,
  kafkaQueue,
  kafkaExchange,
  kafkaPolicy,
  kafkaSchema,
]

export interface MadeFile {
  readonly path: string
  readonly text: string
}

export function resourceFiles(): MadeFile[] {
  return [
    ...resources.map((resource) => ({
      path: join(root, `charts/samsa/templates/crds/${resource.plural}.yaml`),
      text: template(resource),
    })),
    { path: join(root, 'docs/reference/RESOURCES.md'), text: page() },
  ]
}

/** A template rather than a file in Helm's crds/ folder, as Helm never upgrades those. */
function template(resource: ResourceDefinition): string {
  const text = yaml(customResourceDefinition(resource))
  if (text.includes('{{')) throw new Error(`${resource.kind}: its definition would be a template`)
  const kept = `metadata:
  {{- if .Values.crds.keep }}
  annotations:
    helm.sh/resource-policy: keep
  {{- end }}
`
  // By the title, rollback-guard.yaml tells older definitions from newer ones.
  const titled = text.replace(
    /^( +)openAPIV3Schema:\n/m,
    '$&$1  title: Samsa {{ .Chart.AppVersion }}\n',
  )
  return `{{- /* Made by npm run gen from operator/resources: change it there. */}}
{{- if eq (include "samsa.definitions" . | trim) "true" }}
${titled.replace('metadata:\n', kept)}{{- end }}
`
}

interface Schema {
  readonly type?: string
  readonly description?: string
  readonly properties?: Readonly<Record<string, Schema>>
  readonly required?: readonly string[]
  readonly items?: Schema
  readonly maxProperties?: number
  readonly enum?: readonly string[]
  readonly default?: string | number | boolean
  readonly minimum?: number
  readonly maximum?: number
  readonly 'x-kubernetes-validations'?: readonly { readonly message: string }[]
}

function page(): string {
  return `# Resources

<!-- Made by \`npm run gen\` from operator/resources: change it there. -->

This page lists every field of Samsa's Kubernetes resources, which have the API version
\`samsa.io/v1\`. Each kind also has validation rules. The API server refuses a resource that breaks
a rule, and returns the rule's text. For tasks and examples, see
[Run Samsa on Kubernetes](../kubernetes/operator.md).

${resources.map((resource) => section(resource)).join('\n')}`
}

function section(resource: ResourceDefinition): string {
  const { kind, description, shortNames, spec, status } = resource
  const [specSchema, statusSchema] = [openApi(spec), openApi(status)] as [Schema, Schema]
  const ofWhole = (resource.rules ?? []).map(
    ({ fieldPath = '.metadata.name', message }) => `- \`${fieldPath.slice(1)}\`: ${message}`,
  )
  const rules = [...new Set(ofWhole), ...rulesOf(specSchema, 'spec')]
  return `## ${kind}

${description} Short name: \`${shortNames.join('`, `')}\`.

| field | type | default | meaning |
|--|--|--|--|
${[...rows(specSchema, 'spec')].join('\n')}

Rules:

${rules.length === 0 ? 'none.' : rules.join('\n')}

| status field | type | default | meaning |
|--|--|--|--|
${[...rows(statusSchema, 'status')].join('\n')}
`
}

function* rows(schema: Schema, path: string): Generator<string> {
  for (const [name, field] of Object.entries(schema.properties ?? {})) {
    const own = `${path}.${name}`
    const mark = schema.required?.includes(name) === true ? ', required' : ''
    const byDefault = field.default === undefined ? '' : String(field.default)
    const cells = [`\`${own}\``, `${typeText(field)}${mark}`, byDefault, field.description ?? '']
    yield `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`
    if (field.maxProperties !== undefined) continue
    yield* rows(field.items ?? field, field.items === undefined ? own : `${own}[]`)
  }
}

function typeText(schema: Schema): string {
  if (schema.enum !== undefined) return schema.enum.join(', ')
  if (schema.items !== undefined) return `list of ${typeText(schema.items)}`
  if (schema.maxProperties !== undefined) return 'map'
  const { type = 'integer or string', minimum, maximum } = schema
  if (minimum === undefined) return type
  return maximum === undefined ? `${type} from ${minimum}` : `${type} ${minimum} to ${maximum}`
}

function* rulesOf(schema: Schema, path: string): Generator<string> {
  for (const { message } of schema['x-kubernetes-validations'] ?? []) {
    yield `- \`${path}\`: ${message}`
  }
  for (const [name, field] of Object.entries(schema.properties ?? {})) {
    yield* rulesOf(field, `${path}.${name}`)
  }
  if (schema.items !== undefined) yield* rulesOf(schema.items, `${path}[]`)
}
