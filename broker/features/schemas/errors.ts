// The registry's refusals, with Confluent's codes. Their first three digits are the HTTP status.

export const registryCodes = {
  denied: 40301,
  subjectNotFound: 40401,
  versionNotFound: 40402,
  schemaNotFound: 40403,
  subjectSoftDeleted: 40404,
  subjectNotSoftDeleted: 40405,
  versionSoftDeleted: 40406,
  versionNotSoftDeleted: 40407,
  configNotFound: 40408,
  modeNotFound: 40409,
  incompatible: 40901,
  invalidSchema: 42201,
  invalidVersion: 42202,
  invalidLevel: 42203,
  invalidMode: 42204,
  notPermitted: 42205,
  referenced: 42206,
  invalidSubject: 42208,
  tooLarge: 42209,
  invalidRuleSet: 42210,
  contextNotEmpty: 42211,
  store: 50001,
  timeout: 50002,
  forwarding: 50003,
  noLeader: 50004,
  /** Samsa's own: another registry owns the topic, or a node is too old. */
  off: 50301,
} as const

export type Refusal = keyof typeof registryCodes

export class RegistryError extends Error {
  override readonly name = 'RegistryError'
  readonly refusal: Refusal
  readonly code: number

  constructor(refusal: Refusal, message: string, options?: ErrorOptions) {
    super(message, options)
    this.refusal = refusal
    this.code = registryCodes[refusal]
  }
}

export function refuse(refusal: Refusal, message: string): never {
  throw new RegistryError(refusal, message)
}
