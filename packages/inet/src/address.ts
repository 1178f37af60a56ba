export type Family = 'ipv4' | 'ipv6'

/** An IP address in its canonical text form, so that `===` compares addresses. `parseIp` makes one from other text. */
export type Ip = string & { readonly __ip: never }
