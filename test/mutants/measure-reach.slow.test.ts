import { expect, test } from '@jest/globals'
import { chooseTests } from './choose-tests.ts'
import { measureReach } from './measure-reach.ts'

test('a test of another package reaches the file that it calls, and not one that it only loads', () => {
  const [called, loaded] = ['packages/kube/src/admission/config-lists.ts', 'packages/core/src/allocate/plan.ts']
  const tests = ['packages/controller/src/webhook/admitted.test.ts']
  const reaches = measureReach([called, loaded], tests)
  expect(Object.fromEntries(reaches.map(({ path, isCalled }) => [path, isCalled]))).toEqual({ [called]: true, [loaded]: false })
  expect(chooseTests(called, () => true, reaches)).toEqual(tests)
})
