/** scripts/build.ts replaces these constants with the bundled script and style of page/, so that the CLI stays a single file. */
declare const PAGE_SCRIPT: string
declare const PAGE_STYLE: string

export interface PageFile {
  readonly type: string
  readonly text: string
}

const DOCUMENT = `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>Clarion</title>
<link rel="stylesheet" href="style.css">
<script type="module" src="main.js"></script>
<body><noscript>This page needs JavaScript.</noscript></body>
</html>
`

/** Returns the static files of the UI, by their path relative to the page's URL. */
export const pageFiles = (): ReadonlyMap<string, PageFile> =>
  new Map([
    ['', { type: 'text/html', text: DOCUMENT }],
    ['main.js', { type: 'text/javascript', text: PAGE_SCRIPT }],
    ['style.css', { type: 'text/css', text: PAGE_STYLE }],
  ])
