// Both ends of a call to the controller over the network, for every method of methods.ts.

import { DecodeError } from '@samsa/proto/wire/errors'
import type { MethodCodec } from './method-codecs.ts'
import {
  type ArgumentsOf,
  type ControllerMethods,
  methods,
  type RemoteMethod,
  type ResultOf,
} from './methods.ts'

export function isRemoteMethod(name: string): name is RemoteMethod {
  return Object.hasOwn(methods, name)
}

/** Serves a request from the network; throws a DecodeError for an invalid one. */
export async function serveRemote(
  controller: ControllerMethods,
  name: string,
  args: Buffer,
): Promise<Buffer> {
  if (!isRemoteMethod(name)) throw new DecodeError(`no method ${name}`, 0)
  const codec = methods[name] as MethodCodec<unknown[], unknown>
  const call = controller[name] as (...provided: unknown[]) => Promise<unknown>
  return codec.result.encode(await call.apply(controller, codec.arguments.decode(args)))
}

type Call = <M extends RemoteMethod>(name: M, args: ArgumentsOf<M>) => Promise<ResultOf<M>>

/** A base class with all methods of the table, each of which calls `call`. */
// oxlint-disable-next-line no-extraneous-class -- the constructor adds the members
export const RemoteController = class {
  constructor(call: Call) {
    for (const name of Object.keys(methods) as RemoteMethod[]) {
      Object.assign(this, { [name]: (...args: ArgumentsOf<RemoteMethod>) => call(name, args) })
    }
  }
} as unknown as new (
  call: Call,
) => ControllerMethods
