// Makes a program read Services as a year old, so that they are established. No API server accepts an older creationTimestamp.
// Imported as `aged.mjs?prefix=web`, it ages only the Services whose names begin so.
const prefix = new URL(import.meta.url).searchParams.get('prefix') ?? ''
const parse = JSON.parse

function age(object) {
  const { metadata, spec } = object ?? {}
  if (spec?.type !== 'LoadBalancer' || !metadata?.creationTimestamp || !metadata.name.startsWith(prefix)) return
  metadata.creationTimestamp = metadata.creationTimestamp.replace(/^\d{4}/, (year) => year - 1)
}

JSON.parse = (text, reviver) => {
  const value = parse(text, reviver)
  // The text is one object, the event of a watch, or a list.
  for (const object of [value, value?.object, ...(Array.isArray(value?.items) ? value.items : [])]) age(object)
  return value
}
