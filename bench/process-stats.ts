// Reads the CPU time and resident memory of a process from /proc (Linux).

import { readdirSync, readFileSync } from 'node:fs'

/** USER_HZ: the unit of CPU times in /proc, the same on every Linux that Node runs on. */
const ticksPerSecond = 100

export interface CpuTime {
  userSeconds: number
  systemSeconds: number
}

/** utime, stime, cutime and cstime. */
function secondsOf(pid: number): number[] {
  const stat = readFileSync(`/proc/${pid}/stat`, 'utf8')
  // The name in brackets may hold spaces; utime is the 12th field after it.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
  return fields.slice(11, 15).map((ticks) => Number(ticks) / ticksPerSecond)
}

export function cpuTime(pid: number): CpuTime {
  const [userSeconds = Number.NaN, systemSeconds = Number.NaN] = secondsOf(pid)
  return { userSeconds, systemSeconds }
}

/** Of the children of this process that have ended. */
export function childrenSeconds(): number {
  const [, , user = Number.NaN, system = Number.NaN] = secondsOf(process.pid)
  return user + system
}

export function cpuSince(pid: number, before: CpuTime): CpuTime {
  const now = cpuTime(pid)
  return {
    userSeconds: now.userSeconds - before.userSeconds,
    systemSeconds: now.systemSeconds - before.systemSeconds,
  }
}

/** Of the living threads, in nanosecond resolution: for spans that are too short for ticks. */
export function cpuSeconds(pid: number): number {
  return readdirSync(`/proc/${pid}/task`).reduce((sum, thread) => {
    const [nanoseconds] = readFileSync(`/proc/${pid}/task/${thread}/schedstat`, 'utf8').split(' ')
    return sum + Number(nanoseconds) / 1e9
  }, 0)
}

export function mainThreadSeconds(pid: number): number {
  return Number.parseInt(readFileSync(`/proc/${pid}/task/${pid}/schedstat`, 'utf8'), 10) / 1e9
}

/** Of the living threads of a JVM's JIT compilers. */
export function compilerSeconds(pid: number): number {
  return readdirSync(`/proc/${pid}/task`).reduce((sum, thread) => {
    const read = (file: string) => readFileSync(`/proc/${pid}/task/${thread}/${file}`, 'utf8')
    try {
      return /^C\d Compiler/.test(read('comm'))
        ? sum + Number.parseInt(read('schedstat'), 10) / 1e9
        : sum
    } catch {
      // The thread has ended meanwhile.
      return sum
    }
  }, 0)
}

/** Of all cores since the machine started. Time that the host of a VM took away counts as busy. */
export function machineTicks(): { busy: number; all: number } {
  const [total = ''] = readFileSync('/proc/stat', 'utf8').split('\n')
  const ticks = total.split(/ +/).slice(1, 9).map(Number)
  const [, , , idle = 0, waitingForDisk = 0] = ticks
  const all = ticks.reduce((sum, each) => sum + each, 0)
  return { busy: all - idle - waitingForDisk, all }
}

/** CPU time of several processes together. */
export function sumCpu(times: readonly CpuTime[]): CpuTime {
  return {
    userSeconds: times.reduce((sum, { userSeconds }) => sum + userSeconds, 0),
    systemSeconds: times.reduce((sum, { systemSeconds }) => sum + systemSeconds, 0),
  }
}

export interface Memory {
  residentMb: number
  peakMb: number
  /** Resident, without mapped files. */
  anonymousMb: number
}

export function memory(pid: number): Memory {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8')
  const kilobytes = (field: string) =>
    Number(new RegExp(`^${field}:\\s+(\\d+) kB`, 'm').exec(status)?.[1])
  return {
    residentMb: kilobytes('VmRSS') / 1024,
    peakMb: kilobytes('VmHWM') / 1024,
    anonymousMb: kilobytes('RssAnon') / 1024,
  }
}
