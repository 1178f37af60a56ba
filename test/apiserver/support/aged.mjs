// Makes a program read Services and their AddressClaims as a year old, so that they are established. No API server accepts an older creationTimestamp.
// Imported as `aged.mjs?prefix=web`, it ages only the Services whose names begin so.
const prefix = new URL(import.meta.url).searchParams.get('prefix') ?? ''
const parse = JSON.parse

const yearEarlier = (time) => time.replace(/^\d{4}/, (year) => year - 1)

function age(object) {
  const { metadata, spec } = object ?? {}
  const name = spec?.type === 'LoadBalancer' ? metadata?.name : spec?.holders?.[0]?.name
  if (!metadata?.creationTimestamp || !name?.startsWith(prefix)) return
  if (spec.holders && object.status?.since) object.status.since = yearEarlier(object.status.since)
  metadata.creationTimestamp = yearEarlier(metadata.creationTimestamp)
}

JSON.parse = (text, reviver) => {
  const value = parse(text, reviver)
  // The text is one object, the event of a watch, or a list.
  for (const object of [value, value?.object, ...(Array.isArray(value?.items) ? value.items : [])]) age(object)
  return value
}
