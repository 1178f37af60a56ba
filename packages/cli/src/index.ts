/**
 * The command line: explains the decisions of controller and speakers. `core` decides, `kube` reads, this prints.
 *
 *     clarion pools   main.ts → run.ts → program.ts (words and options)
 *                     → cluster/connection.ts (reads the cluster) → commands/pools.ts (finds out, renders) → output/answer.ts
 *
 * Each of these folders imports only those after it: commands, troubles, feed, reports, cluster, output.
 */
export { runCommand } from './run.ts'
