// Scrolls through the whole inbox, and takes the size of the page's memory on the way.
import type { CDPSession, Page } from 'playwright-core';
import { TIMEOUT_MS } from '../support/wait';

export interface Memory {
  /** After a garbage collection. */
  heapBytes: number;
  domNodes: number;
}

export interface Scrolling {
  rows: number;
  steps: number;
  /** 1 if no row was skipped. */
  pagesPerStep: number;
  /** After each tenth of the list. */
  memory: Memory[];
}

const DURATION_MAX_MS = 120_000;
/** These steps show how long all pages would take. */
const TRIAL_STEPS = 30;
const SAMPLES = 10;

export async function scrollThrough(page: Page): Promise<Scrolling> {
  const rows = Number(await page.locator('.rows .row').first().getAttribute('aria-setsize'));
  const pages = await page.locator('.rows').evaluate((list) => Math.ceil(list.scrollHeight / list.clientHeight));
  const start = performance.now();
  await scroll(page, TRIAL_STEPS, 1);
  const pagesPerStep = Math.ceil((((performance.now() - start) / TRIAL_STEPS) * pages) / DURATION_MAX_MS);
  await scroll(page, 1, -TRIAL_STEPS);

  const stepsPerSample = Math.ceil(pages / pagesPerStep / SAMPLES);
  const [devTools, memory] = [await page.context().newCDPSession(page), [] as Memory[]];
  while (memory.length < SAMPLES) {
    await scroll(page, stepsPerSample, pagesPerStep);
    memory.push(await measureMemory(devTools));
  }
  await page.locator(`.rows .row[aria-posinset="${rows}"]`).waitFor();
  return { rows, steps: stepsPerSample * SAMPLES, pagesPerStep, memory };
}

/** Each step waits until the screen is full of loaded rows. */
async function scroll(page: Page, steps: number, pagesPerStep: number): Promise<void> {
  await page.locator('.rows').evaluate(
    async (list, { steps, pagesPerStep, timeoutMs }) => {
      const isLoaded = () => {
        const { top, bottom } = list.getBoundingClientRect();
        const rows = [...list.querySelectorAll('.row')].map((row) => row.getBoundingClientRect());
        const isCovered = rows.some((row) => row.top <= top + 1) && rows.some((row) => row.bottom >= bottom - 1);
        return isCovered && !list.querySelector('.placeholder');
      };
      for (let step = 0; step < steps; step++) {
        list.scrollTop += pagesPerStep * list.clientHeight;
        const end = performance.now() + timeoutMs;
        do {
          if (performance.now() > end) throw new Error(`no rows appear at ${list.scrollTop} px`);
          await new Promise(requestAnimationFrame);
        } while (!isLoaded());
      }
    },
    { steps, pagesPerStep, timeoutMs: TIMEOUT_MS },
  );
}

async function measureMemory(devTools: CDPSession): Promise<Memory> {
  await devTools.send('HeapProfiler.collectGarbage');
  const { usedSize } = await devTools.send('Runtime.getHeapUsage');
  const { nodes } = await devTools.send('Memory.getDOMCounters');
  return { heapBytes: usedSize, domNodes: nodes };
}
