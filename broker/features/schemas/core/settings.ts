// The operations on configs and modes. Their scope is a subject or a context. A subject inherits
// from its context, and that from the context `.__GLOBAL`.

import { prefixOf, qualified } from '@samsa/proto/schema/subjects'
import { type Refusal, refuse } from '../errors.ts'
import type { Config } from '../types.ts'
import { type Call, type Handlers, shown } from './call.ts'
import { checkContractSize } from './contracts.ts'
import { bareName, checkName, globalPrefix } from './names.ts'
import { configRecord, modeRecord } from './records.ts'

const levels = [
  'NONE',
  ...['BACKWARD', 'FORWARD', 'FULL'].flatMap((one) => [one, `${one}_TRANSITIVE`]),
]
const policies = ['STRICT', 'LENIENT']
/** On a context, it counts whatever the modes within it are. */
const overriding = 'READONLY_OVERRIDE'
const modes = ['READWRITE', 'READONLY', overriding, 'IMPORT']

export const settings = {
  getConfig(call, { subject, defaultToGlobal }) {
    const scope = readableScope(call, subject)
    return defaultToGlobal ? configOf(call, scope) : ownConfig(call, scope)
  },

  setConfig(call, { subject, config }) {
    const scope = alterableScope(call, subject)
    const { compatibilityLevel: level, compatibilityPolicy: policy, alias } = config
    const text = { ...config }
    if (level !== undefined) text.compatibilityLevel = oneOf(levels, level, 'invalidLevel')
    if (policy !== undefined) text.compatibilityPolicy = oneOf(policies, policy, 'invalidLevel')
    if (alias && bareName(scope) === '') refuse('invalidSubject', 'Only a subject can be an alias.')
    if (alias) checkName(qualified(alias))
    demandWritable(call, scope)
    const whole = { ...call.state.configs.get(scope), ...text }
    checkContractSize(whole)
    call.changes.push(configRecord(scope, whole))
    return text
  },

  deleteConfig(call, { subject }) {
    const scope = alterableScope(call, subject)
    const before = ownConfig(call, scope, 'subjectNotFound')
    demandWritable(call, scope)
    call.changes.push(...call.state.tombstones(configRecord(scope, null)))
    return before
  },

  getMode(call, { subject, defaultToGlobal }) {
    const scope = readableScope(call, subject)
    return { mode: defaultToGlobal ? modeOf(call, scope) : ownMode(call, scope) }
  },

  setMode(call, request) {
    const scope = alterableScope(call, request.subject)
    const mode = oneOf(modes, request.mode, 'invalidMode')
    if (mode === 'IMPORT') call.rights.demandCluster()
    const needsEmpty = mode === 'IMPORT' && !request.force && modeOf(call, scope) !== mode
    if (needsEmpty && shown(call.state.within(scope)).length > 0) {
      refuse('notPermitted', 'Cannot import, because there are schemas already: add force=true.')
    }
    call.changes.push(modeRecord(scope, { mode }))
    return { mode }
  },

  deleteMode(call, { subject }) {
    const scope = alterableScope(call, subject)
    call.changes.push(...call.state.tombstones(modeRecord(scope, null)))
    return { mode: ownMode(call, scope, 'subjectNotFound') }
  },
} satisfies Partial<Handlers>

function layersOf<Value>(values: ReadonlyMap<string, Value>, scope: string): Value[] {
  return [globalPrefix, prefixOf(scope), scope].flatMap((one) => values.get(one) ?? [])
}

export function configOf({ state }: Call, scope: string): Config & { compatibilityLevel: string } {
  return Object.assign({ compatibilityLevel: 'BACKWARD' }, ...layersOf(state.configs, scope))
}

export function modeOf({ state, isMirror }: Call, scope: string): string {
  if (isMirror) return 'READONLY'
  const layers = layersOf(state.modes, scope)
  return layers.includes(overriding) ? overriding : (layers.at(-1) ?? 'READWRITE')
}

function ownConfig(call: Call, scope: string, refusal: Refusal = 'configNotFound'): Config {
  const own = scope === '' ? configOf(call, scope) : call.state.configs.get(scope)
  return own ?? refuse(refusal, `Subject '${scope}' has no config of its own.`)
}

function ownMode(call: Call, scope: string, refusal: Refusal = 'modeNotFound'): string {
  const own = scope === '' ? modeOf(call, scope) : call.state.modes.get(scope)
  return own ?? refuse(refusal, `Subject '${scope}' has no mode of its own.`)
}

export function demandWritable(call: Call, scope: string): void {
  refuseIfMirror(call)
  const mode = modeOf(call, scope)
  if (mode === 'READWRITE' || mode === 'IMPORT') return
  const what = scope === '' ? 'The registry' : `Subject '${scope}'`
  refuse('notPermitted', `${what} is in ${mode} mode: set it to READWRITE by PUT /mode.`)
}

function refuseIfMirror({ isMirror }: Call): void {
  if (!isMirror) return
  refuse('notPermitted', 'This registry is a read-only mirror until samsa mirror promote.')
}

function readableScope({ rights }: Call, name: string | undefined): string {
  const scope = qualified(name)
  if (bareName(scope) !== '') rights.demandRead(scope)
  return scope
}

function alterableScope(call: Call, name: string | undefined): string {
  const scope = qualified(name)
  checkName(scope)
  if (bareName(scope) === '') call.rights.demandCluster()
  else call.rights.demand('ALTER_CONFIGS', scope)
  refuseIfMirror(call)
  return scope
}

function oneOf(valid: readonly string[], text: string, refusal: Refusal): string {
  const found = valid.find((one) => one === text.toUpperCase())
  return found ?? refuse(refusal, `'${text}' is not supported. Valid: ${valid.join(', ')}.`)
}
