/** Reads the page as a person does. Scripts for the browser are text, because this project's tests have no DOM types. */
import assert from 'node:assert/strict'
import axe from 'axe-core'
import type { Locator, Page } from 'playwright-core'

export const partOf = (page: Page, name: string): Locator => page.getByRole('region', { name, exact: true })

export const needOf = (page: Page, hasText: string): Locator =>
  partOf(page, 'Needs attention').getByRole('listitem').filter({ hasText })

/** A failure quotes the whole page. */
export async function awaitVerdict(page: Page, level: string, hasText: string | RegExp, timeout = 40_000): Promise<void> {
  await page
    .locator(`[data-level=${level}] h1`, { hasText })
    .waitFor({ timeout })
    .catch(async () => assert.fail(`no verdict "${hasText}" (${level}) in:\n${await page.innerText('body')}`))
}

export const timeOfText = (page: Page, text: string): Promise<number> =>
  timeOfCondition(page, `document.body.textContent.includes(${JSON.stringify(text)})`)

/** Resolves with the time at which a change of the page first makes the expression true. Playwright's own waits look only twice a second. */
export const timeOfCondition = (page: Page, expression: string): Promise<number> =>
  page.evaluate(`new Promise((resolve, reject) => {
    const look = () => (${expression}) && resolve(Date.now())
    new MutationObserver(look).observe(document.body, { subtree: true, childList: true, characterData: true })
    setTimeout(() => reject(new Error(document.body.innerText)), 30000)
  })`)

/** Lists the elements that stick out of the window or hide a part of their contents, and the findings of axe. A name may be shortened if its title has all of it. */
export async function findBarriers(page: Page): Promise<readonly string[]> {
  await page.evaluate(axe.source)
  return page.evaluate(`axe.run({ preload: false }).then(({ violations }) => {
    const isShortened = (one, name = one.closest('a.name')) =>
      name !== null && name.title === name.textContent && name.getBoundingClientRect().right <= innerWidth
    return [
    ...violations.map(({ id, nodes }) => id + ': ' + nodes[0].html),
    ...[...document.querySelectorAll('body, body :not(.spoken)')]
      .filter((one) => one.getBoundingClientRect().right > innerWidth || one.scrollWidth > one.clientWidth + 1)
      .filter((one) => !isShortened(one))
      .map((one) => 'cut off: ' + one.outerHTML.slice(0, 100)),
  ]})`)
}
