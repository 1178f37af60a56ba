export function refuse(sentence: string): never
export function requireWritable(folder: string): void
