/**
 * The whole page `/metrics` of the programs after one failover. Check each new value against this story before you accept it. The
 * controller runs without an election here, so series that only the election sets are missing.
 */
import { beforeAll, describe, expect, test } from '@jest/globals'
import { openScrapedCluster, type ScrapedCluster } from './scraped-cluster.ts'

/** These describe the process that runs the test, and not the simulation. */
const OF_PROCESS = /^(# \w+ )?(process|nodejs)_/

describe('after 10 s n3 loses power, and 10 s later', () => {
  let cluster: ScrapedCluster
  beforeAll(async () => {
    cluster = await openScrapedCluster(2)
    cluster.sim.pullCable('n3')
    cluster.sim.killSpeaker('n3')
    await cluster.sim.after(10_000)
  })

  test.each(['controller', 'n1'])('%s reports', async (pod) => {
    const lines = (await cluster.scrape(pod)).split('\n').filter((line) => line !== '' && !OF_PROCESS.test(line))
    const rounded = lines.map((line) => line.replace(/ \d+\.\d{4,}$/, (value) => ` ${Number(value).toFixed(3)}`))
    expect(rounded.join('\n')).toMatchSnapshot()
  })
})
