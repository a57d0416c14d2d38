// The patterns of a permission, as cli/kube/rabbitmq/users.ts passes them to grants.ts.

export class Fields {
  readonly configure: string = ''
  readonly write: string = ''
  readonly read: string = ''

  constructor(patterns: Readonly<Record<string, string>>, _what: string) {
    Object.assign(this, patterns)
  }
}
