// The lists of a rule set in Confluent's order, with the modes that their rules can have.

const onRecords = ['WRITE', 'READ', 'WRITEREAD']

export const ruleLists = {
  migrationRules: ['UPGRADE', 'DOWNGRADE', 'UPDOWN'],
  domainRules: onRecords,
  encodingRules: onRecords,
}
