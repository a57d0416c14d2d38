// Serves the groups of RocketMQ's consumers whose coordinator this node is. Owns a LedGroup for
// each that is in use, which lasts no longer than the leadership.

import { offsetsTopic } from '@samsa/controller/topic-names'
import type { BrokerServices } from '../../../protocols/shared/services.ts'
import { BrokerError } from '../../../runtime/errors.ts'
import { groupsMax } from '../limits.ts'
import { LedGroup } from './led-group.ts'
import type { MovesOptions } from './moves.ts'

export class Coordinator {
  readonly #options: MovesOptions
  readonly #services: BrokerServices
  readonly #led = new Map<string, { readonly epoch: number; readonly group: LedGroup }>()

  constructor(options: MovesOptions) {
    this.#options = options
    this.#services = options.services
  }

  /** Throws unless this node is the group's coordinator. */
  of(group: string): LedGroup {
    const epoch = this.#epochOf(group)
    if (epoch === null) throw new BrokerError('NOT_COORDINATOR', 'the coordinator is changing')
    let led = this.#led.get(group)
    if (led?.epoch !== epoch) {
      if (this.#led.size >= groupsMax) {
        throw new BrokerError('POLICY_VIOLATION', `more than ${groupsMax} groups are in use`)
      }
      const isLed = () => this.#epochOf(group) === epoch
      led = { epoch, group: new LedGroup(group, this.#options, isLed) }
      this.#led.set(group, led)
    }
    return led.group
  }

  tick(): void {
    for (const [groupId, { epoch, group }] of this.#led) {
      if (group.isUnused || epoch !== this.#epochOf(groupId)) this.#led.delete(groupId)
      else group.tick()
    }
  }

  /** Null unless this node leads the group's partition. */
  #epochOf(groupId: string): number | null {
    const { metadata, groups, nodeId } = this.#services
    const partitions = metadata().topicsByName.get(offsetsTopic)?.partitions
    const partition = partitions?.[groups.led.partitionFor(groupId)]
    return partition?.leader === nodeId ? partition.leaderEpoch : null
  }
}
