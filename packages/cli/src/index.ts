/**
 * The `clarion` command. `core` decides, `diagnosis` reads and evaluates the cluster, and this package prints. For example:
 *
 *     clarion pools   main.ts → run.ts → program.ts (words and options)
 *                     → connectCluster of `diagnosis` (reads the cluster) → commands/pools.ts (finds out, renders) → output/answer.ts
 */
export { runCommand } from './run.ts'
