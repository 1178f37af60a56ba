/** The resident memory of several processes. A library that they share counts once, which a sum of their VmRSS would not do. */
import { readFileSync } from 'node:fs'

export interface Memory {
  readonly totalMb: number
  /** The rest is mapped files, which the kernel can drop and read again. */
  readonly anonymousMb: number
}

/** The fields of one mapping in smaps (proc_pid_smaps(5)): offset, device and inode; Rss; Anonymous. */
const MAPPING = /^\w+-\w+ \S+ (\w+ \S+ \d+).*?^Rss: +(\d+).*?^Anonymous: +(\d+)/gms

export function readMemory(pids: readonly number[]): Memory {
  const kbByFile = new Map<string, number>()
  let anonymousKb = 0
  for (const pid of pids)
    for (const [, file = '', resident, anonymous] of readFileSync(`/proc/${pid}/smaps`, 'utf8').matchAll(MAPPING)) {
      anonymousKb += Number(anonymous)
      kbByFile.set(file, Math.max(kbByFile.get(file) ?? 0, Number(resident) - Number(anonymous)))
    }
  const totalKb = kbByFile.values().reduce((sum, kb) => sum + kb, anonymousKb)
  return { totalMb: Math.round(totalKb / 1_024), anonymousMb: Math.round(anonymousKb / 1_024) }
}

export const describeMemory = ({ totalMb, anonymousMb }: Memory): string => `${totalMb} MB (${anonymousMb} MB anonymous)`
