import { cidrContains, classifyIp, parseCidr, parseIp } from '@clarion/inet'

/** The proxy that the environment names for a server, by Go's rules: none for this machine itself, and NO_PROXY lists the exceptions. */
export function proxyOf(server: URL, env: NodeJS.ProcessEnv): string | undefined {
  const isTls = server.protocol === 'https:'
  const proxy = isTls ? env.HTTPS_PROXY || env.https_proxy : env.HTTP_PROXY || env.http_proxy
  if (!proxy) return undefined
  const host = server.hostname.replace(/^\[|\]$/g, '').toLowerCase()
  const ip = parseIp(host)
  if (host === 'localhost' || (ip !== undefined && classifyIp(ip) === 'loopback')) return undefined
  const port = server.port || (isTls ? '443' : '80')
  const exceptions = (env.NO_PROXY || env.no_proxy || '').toLowerCase().split(',')
  if (exceptions.some((entry) => matchesNoProxyEntry(entry.trim(), host, port))) return undefined
  return /^[a-z\d]+:\/\//i.test(proxy) ? proxy : `http://${proxy}`
}

/**
 * An entry of NO_PROXY is `*`, a CIDR, or an IP or domain with an optional port. `a.example` matches that domain and its
 * subdomains, and `.a.example` only the subdomains.
 */
function matchesNoProxyEntry(entry: string, host: string, port: string): boolean {
  if (entry === '' || entry === '*') return entry === '*'
  const ip = parseIp(host)
  const cidr = parseCidr(entry)
  if (cidr !== undefined) return ip !== undefined && cidrContains(cidr, ip)
  // Split off `:port`, unless the entry is a bare IP: the last group of an IPv6 address would look like a port.
  const [, name = entry, entryPort] = parseIp(entry) ? [] : (/^(.*?)(?::(\d+))?$/.exec(entry) ?? [])
  if (entryPort !== undefined && entryPort !== port) return false
  const entryHost = name.replace(/^\[|\]$/g, '')
  if (ip !== undefined) return parseIp(entryHost) === ip
  const domain = entryHost.replace(/^\*?\./, '')
  return host.endsWith(`.${domain}`) || (host === domain && domain === entryHost)
}
