// Real messages: each opens readably, and none gets past either wall alone.
//
// `CORPUS` names a directory with .eml files, at any depth. `CORPUS_MAX` takes an evenly spread sample of them.
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Page } from 'playwright-core';
import type { QueryResponse, SetResponse } from '../../src/jmap/types';
import { BATCH_MESSAGES, CORPUS, filesIn, importFiles, type Sample } from '../support/corpus';
import type { Account } from '../support/mail';
import { row, useSite } from '../support/site';
import { TIMEOUT_MS } from '../support/wait';
import { changeJmap, Leaks, ordinaryPage, showUnprotected } from '../support/walls';

function spread(files: string[], count: number): string[] {
  const step = Math.max(files.length / count, 1);
  return files.filter((_, index) => Math.floor(index / step) !== Math.floor((index - 1) / step));
}

/** The first word of each part of the body. */
function wordsOf({ values }: Sample): string[] {
  return values.flatMap(({ value, isHtml }) => {
    const text = isHtml
      ? value.replace(/^<style>[^<]*|<[^>]*>|&\w+;/g, ' ')
      : value.replace(/^begin \d{3,4} [^]*/m, '');
    return /\p{L}{3,40}/u.exec(text)?.[0] ?? [];
  });
}

/** Runs in the page. Expands all of the conversation that is open, and returns what each message shows once it has loaded. */
async function readConversation({ previous, timeoutMs }: { previous?: string; timeoutMs: number }) {
  for (const end = Date.now() + timeoutMs; Date.now() < end; await new Promise(requestAnimationFrame)) {
    const cards = [...document.querySelectorAll<HTMLElement>('[data-email]')];
    const closed = [...document.querySelectorAll<HTMLElement>('.conversation-fold, .message-line')];
    if (cards.length === 0 || cards[0]?.dataset.email === previous) continue;
    for (const button of closed) button.click();
    const frames = (card: Element) => [...card.querySelectorAll('iframe')];
    const isLoading = (card: Element) =>
      card.querySelector('.loading') ?? frames(card).some(({ style }) => !style.height);
    if (closed.length > 0 || cards.some(isLoading)) continue;
    return cards.map((card) => ({
      id: card.dataset.email ?? '',
      error: card.querySelector('[role=alert]')?.textContent,
      isWide: card.scrollWidth > card.clientWidth,
      isCut: [...card.querySelectorAll('button')].some((button) => button.textContent === 'Show all'),
      text: [
        card.querySelector('.message-body'),
        ...frames(card).map((frame) => (frame.offsetHeight > 1 ? frame.contentDocument?.body : null)),
      ]
        .map((element) => element?.textContent)
        .join(' '),
    }));
  }
  throw new Error(`timed out at: ${document.querySelector('.thread-pane')?.textContent.slice(0, 300) ?? ''}`);
}

/** Goes through the list with the key j. */
async function readAll(page: Page, conversations: number) {
  const shown: Awaited<ReturnType<typeof readConversation>> = [];
  await row(page, /./).first().click();
  let previous: string | undefined;
  for (let index = 0; index < conversations; index++) {
    if (index > 0) {
      await page.locator(`#row-${index}:not(.placeholder)`).waitFor({ state: 'attached' });
      await page.keyboard.press('j');
    }
    const cards = await page.evaluate(readConversation, { previous, timeoutMs: TIMEOUT_MS });
    previous = cards[0]?.id;
    shown.push(...cards);
  }
  return shown;
}

async function countConversations(account: Account, filter: unknown): Promise<number> {
  const query = { filter, collapseThreads: true, calculateTotal: true, limit: 1 };
  return (await account.call<QueryResponse>('Email/query', query)).total ?? 0;
}

describe('a corpus of real messages', { skip: !CORPUS && 'set CORPUS to a directory with .eml files' }, () => {
  const site = useSite();
  let importing: Promise<Map<string, Sample>> | undefined;
  const samples = () => {
    const files = spread(filesIn(CORPUS ?? '').sort(), Number(process.env.CORPUS_MAX ?? Infinity));
    assert.notEqual(files.length, 0, 'CORPUS has no .eml files');
    return (importing ??= importFiles(site.account(1), files));
  };
  const htmlsOf = ({ values }: Sample) => values.flatMap(({ isHtml, value }) => (isHtml ? [value] : []));

  it('is imported', async (test) => {
    test.diagnostic(`${(await samples()).size} distinct messages`);
  });

  it('opens readably, and nothing leaves', async () => {
    const [all, page] = [await samples(), await site.signIn(1)];
    const leaks = new Leaks(site, page);
    const cards = await readAll(page, await countConversations(site.account(1), null));
    const shown = new Map(cards.map((card) => [card.id, card]));
    const problems = [...all].flatMap(([id, sample]) => {
      const card = shown.get(id);
      const lost = wordsOf(sample)
        .slice(0, card?.isCut ? 1 : undefined)
        .find((word) => !card?.text.includes(word));
      const problem = card ? (card.error ?? (card.isWide ? 'too wide' : lost && `lacks "${lost}"`)) : 'never shown';
      return problem ? [`${sample.file}: ${problem}`] : [];
    });
    assert.deepEqual(problems, []);
    assert.deepEqual(await leaks.collect(), []);
  });

  it('gets nothing past the frame without the sanitiser', async (test) => {
    const [all, account] = [await samples(), site.account(1)];
    // Only HTML is affected. HTML that the sanitiser refuses comes as text, so the type of the part decides.
    const emails = await account.emailsIn<{ id: string; htmlBody: { type: string }[] }>('Inbox', ['htmlBody']);
    const ids = emails.filter(({ htmlBody }) => htmlBody.some(({ type }) => type === 'text/html')).map(({ id }) => id);
    const { created } = await account.call<SetResponse>('Mailbox/set', { create: { html: { name: 'HTML' } } });
    const mailboxId = created?.html?.id ?? '';
    for (let start = 0; start < ids.length; start += BATCH_MESSAGES) {
      const batch = ids.slice(start, start + BATCH_MESSAGES);
      const update = Object.fromEntries(batch.map((id) => [id, { [`mailboxIds/${mailboxId}`]: true }]));
      await account.call('Email/set', { update });
    }
    const page = await ordinaryPage(test, site, 1);
    await page.goto(`${site.url}/mail/${mailboxId}`);
    await changeJmap(page, { skipsSanitizer: true });
    const leaks = new Leaks(site, page);
    const shown = await readAll(page, await countConversations(account, { inMailbox: mailboxId }));
    const missed = ids.filter((id) => !shown.some((card) => card.id === id && !card.error));
    assert.deepEqual(
      missed.map((id) => all.get(id)?.file),
      [],
    );
    assert.deepEqual(await leaks.collect(), []);
  });

  it('gets nothing past the sanitiser without the frame', async (test) => {
    const [htmls, page] = [[...(await samples()).values()].flatMap(htmlsOf), await ordinaryPage(test, site)];
    const leaks = new Leaks(site, page);
    await showUnprotected(page, leaks, htmls);
    assert.deepEqual(await leaks.collect(), []);
    test.diagnostic(`${htmls.length} HTML parts`);
  });
});
