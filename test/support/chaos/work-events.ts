// The events of the workers of all protocols. A task is `queue:number`, or a run: `name@time`.

export type Region = 'source' | 'mirror'

export type WorkHappening =
  | { readonly type: 'taskSent'; readonly task: string }
  /** `waits`: no worker finishes it before the promotion. */
  | { readonly type: 'taskStored'; readonly task: string; readonly waits: boolean }
  | {
      readonly type: 'taskTaken'
      readonly task: string
      readonly protocol: string
      readonly region: Region
      /** The broker has chosen the task after this time. */
      readonly askedMs: number
      /** What the worker answers. Only some protocols tell whether that arrives. */
      readonly answer: Answer
    }
  /** The broker has told a worker that the task is finished. */
  | { readonly type: 'taskFinished'; readonly task: string }

export type Answer = 'finish' | 'release' | 'hold'

export const scheduleName = 'minutely'
