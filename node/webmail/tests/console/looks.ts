// Checks a page wide and narrow, light and dark: with axe, and for its width. `SCREENSHOTS` gets a picture of each look.
import assert from 'node:assert/strict';
import { afterEach } from 'node:test';
import type { Page } from 'playwright-core';
import { axeFindings, savePicture } from '../support/site';
import { DESKTOP } from './support';

export const PHONE_WIDTH = 390;
/** axe takes most of the time, so it sees each width and each color scheme once. */
const LOOKS = [
  { width: PHONE_WIDTH, colorScheme: 'light', hasAxe: false },
  { width: PHONE_WIDTH, colorScheme: 'dark', hasAxe: true },
  { width: DESKTOP.width, colorScheme: 'dark', hasAxe: false },
  { width: DESKTOP.width, colorScheme: 'light', hasAxe: true },
] as const;

type Check = (page: Page, name: string, onlyWidth?: number) => Promise<void>;

/** Returns the check, which leaves the page wide and light. A test goes on after a finding, and fails with all at its end. */
export function useLooks(): Check {
  const findings: string[] = [];
  afterEach(() => assert.equal(findings.length, 0, findings.splice(0).join('\n')));
  return async (page, name, onlyWidth) => {
    await page.waitForLoadState();
    // A refresh would interrupt axe.
    const pause = page.getByRole('link', { name: 'Pause updates' });
    if (await pause.isVisible()) await page.goto(new URL((await pause.getAttribute('href')) ?? '', page.url()).href);
    for (const { width, colorScheme, hasAxe } of LOOKS) {
      if (width !== (onlyWidth ?? width) || !(hasAxe || process.env.SCREENSHOTS)) continue;
      const label = `${name}-${width}-${colorScheme}`;
      await page.setViewportSize({ ...DESKTOP, width });
      await page.emulateMedia({ colorScheme });
      await savePicture(page, label, true);
      if (!hasAxe) continue;
      findings.push(...(await axeFindings(page)).map((finding) => `${label}: ${finding}`));
      if (await page.evaluate(() => document.documentElement.scrollWidth > innerWidth))
        findings.push(`${label} is too wide`);
    }
  };
}
