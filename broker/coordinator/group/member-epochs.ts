// Member epochs with a special meaning in the heartbeats of all kinds of groups.

export const joinEpoch = 0
export const leaveEpoch = -1
/** Sent by a static member that will return: its partitions are reserved for it. */
export const staticLeaveEpoch = -2
