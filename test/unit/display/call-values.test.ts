import assert from 'node:assert/strict';
import { test } from 'node:test';
import { valueTextIn } from '../../../src/base/records/items/python-call.ts';

test('for a Python call, the "last" column contains only the return value', () => {
  const cases = {
    '{"result": 12345678901234567890}': '12345678901234567890',
    '{"result": "a, \\"b\\"}", "files": [["in", "1 2"]]}': 'a, "b"}',
    '{"result": {"pickle": [1, 2]}, "pickle": "gAS': '{"pickle": [1, 2]}',
    '{"result": [1, 2, 3': '[1, 2, 3…',
    '…V9ub3c="}': '',
  };
  for (const [line, value] of Object.entries(cases)) assert.equal(valueTextIn(line), value);
});
