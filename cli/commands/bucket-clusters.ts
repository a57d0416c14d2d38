// `samsa bucket clusters`: lists the clusters of a bucket, and removes one that is gone.

import { visible } from '@samsa/base/text'
import { counted } from '@samsa/kafka-client/counted'
import { defineCommand } from '../command/command.ts'
import { nodeOptions } from '../command/node-options.ts'
import { flag, text } from '../command/options.ts'
import { CommandError, UsageError } from '../errors.ts'
import { note, printJson, printTable } from '../format/print.ts'
import type { ClusterRemoval } from '../serve/node-bucket.ts'
import { formatTime } from '../units.ts'

type Row = Parameters<ClusterRemoval['approve']>[0]

const columns = [
  { title: 'CLUSTER', value: ({ name }: Row) => name },
  {
    title: 'BACKUP',
    value: ({ backedUpAtMs: atMs, hasBackup }: Row) =>
      atMs === null ? (hasBackup ? 'unreadable' : 'none') : formatTime(atMs),
  },
  { title: 'TOPICS', value: ({ topicCount }: Row) => topicCount },
  { title: 'RESTORED FROM', value: ({ restoredFrom }: Row) => restoredFrom },
  { title: 'NEEDED BY', value: ({ neededBy }: Row) => neededBy.join() || null },
]

export const bucketClusters = defineCommand({
  positionals: '[s3://NAME/PREFIX | folder]',
  positionalsMax: 1,
  options: {
    config: text('FILE', "A node's server.properties; without it, the environment is read."),
    ...nodeOptions,
    remove: text('ID', "Show what removing this cluster's backup and objects would do."),
    execute: flag('Remove it.'),
    force: flag('Remove it even if its backup is unreadable, or less than a day old.'),
    json: flag('Print JSON.'),
  },
  notes: `Needs no running cluster. A removal keeps all objects of a cluster that another was
restored from; they expire once that one names it in samsa.restore.retired.clusters.

Example:
  samsa bucket clusters s3://events/prod --remove 4vHVYqkYSRWDtLOzBPSxVA --execute`,
  async run({ positionals: [input], options, io }) {
    const { config: configFile, initialControllers, remove, execute, force } = options
    if (remove === undefined && (execute || force)) {
      throw new UsageError('--execute and --force need --remove ID')
    }
    const overrides = [...options.override, ...(input ? [`samsa.bucket=${input}`] : [])]
    const approve: ClusterRemoval['approve'] = async ({ name, neededBy }, doubt) => {
      if (doubt !== null && !force) throw new CommandError(`${doubt}; --force removes it anyway`)
      const objects =
        neededBy.length === 0
          ? 'and all its objects'
          : `but keeps its objects for ${neededBy.join(', ')}`
      await note(io, `this removes the backup of cluster ${name}, ${objects}`)
      return execute
    }
    const { nodeBucketClusters } = await import('../serve/node-bucket.ts')
    const removal = remove === undefined ? null : { name: remove, approve }
    const node = { configFile, overrides, initialControllers }
    const { clusters, deleted } = await nodeBucketClusters(node, io, removal)
    await (options.json ? printJson(io, clusters) : printTable(io, columns, clusters))
    for (const { problem } of clusters) if (problem !== null) await note(io, visible(problem))
    if (deleted !== null) await note(io, `the backup and ${counted(deleted, 'object')} are deleted`)
    else if (removal !== null) await note(io, 'nothing was deleted; --execute removes it')
  },
})
