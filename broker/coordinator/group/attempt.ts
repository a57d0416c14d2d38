// Makes the changes of one request to a group, all or none.

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import { BrokerError } from '../../runtime/errors.ts'
import { Changes } from './changes.ts'
import { commitChanges } from './commit-changes.ts'
import type { Step } from './step.ts'

/**
 * Runs `act`. If it throws a BrokerError, its changes are undone and the error is the response. If
 * it returns null, it has left the response to an effect (`Changes.whenWritten`).
 */
export function attempt<Response>(
  step: Step,
  { groupId, token }: { readonly groupId: string; readonly token: number },
  refused: (error: KafkaErrorName, message?: string) => Response,
  act: (changes: Changes) => Response | null,
): void {
  const changes = new Changes(step.state, groupId)
  try {
    const response = act(changes)
    commitChanges(step, changes, response === null ? null : { token, response, refused })
  } catch (error) {
    if (!(error instanceof BrokerError)) throw error
    changes.undo()
    step.respond(token, refused(error.kafkaError, error.message))
  }
}
