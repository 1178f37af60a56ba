/**
 * `main.ts FOLDER IP PLAN` serves the fake NetBox on a host of the lab, and prints its URL. A line on standard input is the JSON of a
 * record that a person adds.
 */
import { createInterface } from 'node:readline'
import { FakeNetBox } from './fake.ts'
import { listenerOf, serveHttps } from './serve.ts'

const [folder = '', ip, plan = ''] = process.argv.slice(2)
const netbox = new FakeNetBox(JSON.parse(plan))
const { url, caFile } = await serveHttps(listenerOf(netbox), folder, ip)
console.log(JSON.stringify({ msg: 'listening', url, caFile }))
for await (const line of createInterface(process.stdin)) netbox.add('ip-addresses', JSON.parse(line))
