// The bounds of a Parquet file, by which readers skip it.

import { ParquetFile } from '@samsa/broker/features/tables/iceberg/parquet'
import { parquetMetadata } from 'hyparquet'
import { expect, it } from 'vitest'

it('gives a row group with NaN no bounds, but its file has them in the manifest', () => {
  const file = new ParquetFile([{ id: 1, name: 'n', required: false, type: 'double' }])
  for (const group of [[Number.NaN, 1], [2]]) {
    for (const value of group) file.add([value])
    file.flush()
  }
  const { bytes, stats } = file.finish()
  const { row_groups } = parquetMetadata(new Uint8Array(bytes).buffer)
  const lowest = row_groups.map(({ columns }) => columns[0]?.meta_data?.statistics?.min_value)
  expect(lowest).toEqual([undefined, 2])
  expect(stats.nan_value_counts).toEqual([{ key: 1, value: 1n }])
  expect(stats.lower_bounds[0]?.value.readDoubleLE()).toBe(1)
})
