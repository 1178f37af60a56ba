/** Starts BGP on real sockets. This file is the entry of the bundle speaker-bgp.mjs, which the worker loads on demand. */
import { openUdp } from '@clarion/bfd'
import { socketTransport } from '@clarion/bgp'
import { BgpAnnouncer, type BgpOptions } from './bgp-announcer.ts'

export const startBgp = (options: BgpOptions): BgpAnnouncer =>
  new BgpAnnouncer(options, { transport: socketTransport(), openUdp })
