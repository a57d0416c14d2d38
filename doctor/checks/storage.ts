// Checks the brokers' disks, and the backup.

import { lagNotKnown } from '@samsa/kafka-client/bucket/status'
import { isFilling, usedPercent } from '@samsa/kafka-client/nodes/log-dirs'
import { nodeOf } from '@samsa/proto/node-brokers'
import { diskFreeFractionMin } from '../limits.ts'
import { brokerGaps, type Check, countedAs, notChecked, type Risk, subject } from './check.ts'

export const checkDisks: Check = ({ brokers, state: cluster }) => {
  const reports = brokers.flatMap(({ id, disks }) =>
    disks.kind === 'known' ? [{ id, ...disks.value }] : [],
  )
  // The brokers of a node share its disks, so the logs of one are no foreign files to another.
  const nodes = new Map(cluster.brokers.map((broker) => [broker.id, nodeOf(broker)]))
  const usedOnNodeOf = (brokerId: number) =>
    reports
      .filter(({ id }) => nodes.get(id) === nodes.get(brokerId))
      .reduce((sum, { usedBytes }) => sum + usedBytes, 0)
  const disks = reports.flatMap(({ id, disks: own }) =>
    own.map((disk) => {
      const usedBytes = usedOnNodeOf(id)
      const isShort = disk.usableBytes < Math.max(usedBytes, disk.totalBytes * diskFreeFractionMin)
      const filling = isShort ? 'filling' : 'filled-by-others'
      const isFull = disk.isFull || (disk.totalBytes > 0 && disk.usableBytes === 0)
      return { id, disk, state: isFull ? 'full' : isFilling(disk) ? filling : 'ok' }
    }),
  )
  const about = (state: string, what: string) => {
    const subjects = disks
      .filter((one) => one.state === state)
      .map(({ id, disk }) => subject('node', id, `${disk.path}, ${usedPercent(disk)} % used`))
    return { summary: `${countedAs(subjects.length, 'disk', 'is', 'are')} ${what}`, subjects }
  }
  const failed = reports.flatMap(({ id, failedDirs }) =>
    failedDirs.map((path) => subject('node', id, path)),
  )
  const strays = reports.flatMap(({ id, strays: own }) =>
    own.map(({ topic, partition }) => subject('node', id, `${topic}-${partition}`)),
  )
  const makeRoom = {
    fix: 'Enlarge the disk, delete topics, or shorten the retention of the largest topics.',
    command: 'samsa config set --topic TOPIC retention.ms=TIME',
  }
  const risks: Risk[] = [
    {
      id: 'disk-failed',
      severity: 'critical',
      summary: `${countedAs(failed.length, 'disk', 'has', 'have')} failed.`,
      subjects: failed,
      fix: 'Replace the disk and restart the broker. It copies the replicas from the others again.',
    },
    { id: 'disk-full', severity: 'critical', ...about('full', 'full. Writes fail.'), ...makeRoom },
    { id: 'disk-filling', severity: 'warning', ...about('filling', 'nearly full.'), ...makeRoom },
    {
      id: 'disk-shared',
      severity: 'info',
      ...about('filled-by-others', "over 80 % full, mostly with files that are not the broker's."),
      fix: 'Remove the other files, or give the broker a disk of its own.',
    },
    {
      id: 'stray-logs',
      severity: 'warning',
      summary: `${countedAs(strays.length, 'log', 'is', 'are')} kept on disk, but not served.`,
      subjects: strays,
      fix: 'See why. Then samsa log adopt serves the records again, or samsa log remove deletes them.',
      command: 'samsa log strays',
    },
  ]
  const isUnsized = disks.some(({ disk }) => disk.totalBytes < 0)
  const sizesGap = isUnsized ? 'not all brokers report the size of their disks' : null
  return { risks, gaps: [...brokerGaps(brokers, (one) => one.disks), sizesGap] }
}

export const checkBackup: Check = ({ backup, state }) => {
  if (backup.kind === 'unknown') return notChecked(backup)
  if (backup.value === null) {
    const risk: Risk = {
      id: 'no-backup',
      severity: 'warning',
      summary:
        'The cluster has no backup. Replicas do not protect against a deleted topic, or the loss ' +
        'of all disks.',
      subjects: [subject('cluster', state.clusterId)],
      fix: 'Set samsa.bucket=s3://NAME/PREFIX, or a shared folder, on all nodes, and restart them.',
    }
    return { risks: [risk], gaps: [] }
  }
  const { problems, lagMs, localTopics, topics } = backup.value
  const paused = topics.filter(({ isPaused }) => isPaused)
  const omitted = [
    ...localTopics.map((name) => subject('topic', name, 'not in the bucket')),
    ...paused.map(({ name }) => subject('topic', name, 'uploads are paused')),
  ]
  const risks: Risk[] = [
    {
      id: 'backup-stale',
      severity: 'critical',
      summary: 'The backup is late or failing, so a restore would lose more than it should.',
      subjects: problems.map((problem) => subject('cluster', state.clusterId, problem)),
      fix: 'Check that all brokers run, and that they can reach the bucket and write to it.',
      command: 'samsa backup status',
    },
    {
      id: 'backup-incomplete',
      severity: 'warning',
      summary: `${countedAs(omitted.length, 'topic', 'is', 'are')} left out of the backup.`,
      subjects: omitted,
      fix:
        'Set samsa.backup.all.topics.enable=true on all nodes, and remote.log.copy.disable=false ' +
        'on paused topics.',
      command: 'samsa backup status',
    },
  ]
  return { risks, gaps: [lagMs === null && problems.length === 0 ? lagNotKnown : null] }
}
