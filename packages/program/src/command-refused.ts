/** An expected failure of a command, with a message for the user. The exit code 2 means that the command has no result. */
export class CommandRefused extends Error {
  readonly code = 2
}
