// The queue events of a history. A job is a record with a unique key.

export type Acknowledgement = 'accept' | 'release' | 'reject'

interface Work {
  readonly partition: number
  readonly deliveryCount: number
  readonly requestedAtMs: number
  readonly acquiredAtMs: number
  readonly acknowledgedAtMs: number
  readonly acknowledgement: Acknowledgement | null
  /** The broker answered without an error; otherwise the outcome is unknown. */
  readonly isConfirmed: boolean
}

export type QueueHappening =
  | {
      /** The job is about to be sent. `dueAtMs` is null for a half message. */
      readonly type: 'jobSent'
      readonly job: string
      readonly dueAtMs: number | null
    }
  | {
      /** The commit of a half message is about to be sent. */
      readonly type: 'jobCommitting'
      readonly job: string
    }
  | {
      /** The job, or its commit, is acknowledged, and it will not be cancelled. */
      readonly type: 'jobPromised'
      readonly job: string
    }
  | {
      /** A cancel is acknowledged. */
      readonly type: 'jobCancelled'
      readonly job: string
    }
  | {
      /** A plain consumer has read the job from the workers' topic, or from the dead letters. */
      readonly type: 'jobRead'
      readonly job: string
      readonly partition: number
      readonly isDeadLetter: boolean
    }
  | ({
      /** A worker has acquired the job and, unless it abandoned it, acknowledged it. */
      readonly type: 'jobWorked'
      readonly job: string
    } & Work)
  | {
      /** A member of the second share group, which accepts everything, has received the job. */
      readonly type: 'jobAudited'
      readonly job: string
    }
  | {
      /** A step is a record of the ordered group: `key:number`, numbered as in the log. */
      readonly type: 'stepPromised'
      readonly step: string
    }
  | ({ readonly type: 'stepWorked'; readonly step: string } & Work)

/** share.delivery.count.limit of the workers. */
export const deliveriesMax = 4
/** share.record.lock.duration.ms of the workers. */
export const lockMs = 4_000
