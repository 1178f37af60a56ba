/** The image in the chart and the manifests of a release. */
import { IMAGE_REFERENCE } from '../image/build-image.ts'

export interface ImageName {
  /** `registry.example/clarion` */
  readonly repository: string
  /** A tag, or `sha256:…`. */
  readonly tag: string
  readonly text: string
}

/** Without a tag and a digest it gets the version as its tag. Throws one sentence for an invalid name. */
export function imageName(text: string, version: string): ImageName {
  const [, repository, tag = version, digest] =
    /^([a-z\d][\w./:-]*?)(?::([\w][\w.-]{0,127}))?(?:@(sha256:[a-f\d]{64}))?$/.exec(text) ?? []
  if (repository === undefined || repository !== repository.toLowerCase() || repository.includes('//'))
    throw new Error(
      `--image ${JSON.stringify(text)} is no name of an image: write registry.example/clarion, with :TAG or @sha256:… if you like`,
    )
  return digest === undefined
    ? { repository, tag, text: `${repository}:${tag}` }
    : { repository, tag: digest, text: `${repository}@${digest}` }
}

export const withImage = (manifest: string, { text }: ImageName): string => manifest.replaceAll(IMAGE_REFERENCE, text)

/**
 * The chart puts `:` or, before a digest, `@` between the two. The tag of the version stays empty: `helm upgrade --reuse-values` keeps the
 * values of the earlier chart, and with its tag the earlier programs.
 */
export function withImageInValues(values: string, { repository, tag }: ImageName, version: string): string {
  const [ours] = IMAGE_REFERENCE.split(':')
  const written = tag === version ? "''" : JSON.stringify(tag)
  return values.replaceAll(
    new RegExp(`(repository: )${ours}$([^]*?tag: )(?:''|"")`, 'gm'),
    (_, before: string, between: string) => `${before}${repository}${between}${written}`,
  )
}
