/**
 * The command line: explains the decisions of controller and speakers. `core` decides, `diagnosis` reads and evaluates, this prints.
 *
 *     clarion pools   main.ts → run.ts → program.ts (words and options)
 *                     → connectCluster of `diagnosis` (reads the cluster) → commands/pools.ts (finds out, renders) → output/answer.ts
 */
export { runCommand } from './run.ts'
