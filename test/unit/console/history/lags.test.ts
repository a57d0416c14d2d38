// Whether a survey may lack groups, so that the overview must not say "No group has lag".

import { lacksGroups } from '@samsa/console/history/lags'
import { expect, it } from 'vitest'
import { surveyOf } from '../../../support/console/survey.ts'

const survey = surveyOf(['__consumer_offsets'])

it('takes a survey without groups for whole if all coordinators have answered', () => {
  expect(lacksGroups(survey)).toBe(false)
})

it.each([
  ['a broker is silent', { silent: new Set([2]) }],
  ['a partition of the offsets has no leader', { ends: new Map() }],
  ['a coordinator has not listed its groups', { areGroupsWhole: false }],
])('knows that groups may be missing while %s', (_, outage) => {
  expect(lacksGroups({ ...survey, ...outage })).toBe(true)
})
