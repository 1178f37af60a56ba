/** `npm run release -- --url` replaces this with the location of the published release. Other builds leave it undefined. */
declare const PUBLISHED_AT: Publication | undefined

export interface Publication {
  /** The URL of the folder with the release's files. */
  readonly files: string
  /** The name of the image, without a tag or a digest. */
  readonly image: string
  /** The URL of the folder docs. */
  readonly manual: string | undefined
}

export const PUBLICATION: Publication | undefined = typeof PUBLISHED_AT === 'undefined' ? undefined : PUBLISHED_AT

export const MANUAL_HINT: string | undefined = PUBLICATION?.manual && `The manual (docs/) is at ${PUBLICATION.manual}`
