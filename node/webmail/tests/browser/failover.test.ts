// Incident i27: a node dies while somebody writes or sends. She stays signed in, loses no word, and sends once.
import assert from 'node:assert/strict';
import { afterEach, describe, it } from 'node:test';
import type { Page } from 'playwright-core';
import type { QueryResponse } from '../../src/jmap/types';
import {
  button,
  composer,
  field,
  localDrafts,
  markOwnDevice,
  onlyOne,
  saved,
  setUndoSeconds,
  stored,
  waitForCount,
  write,
} from '../support/composer';
import { inspect, useSite } from '../support/site';
import { waitUntil } from '../support/wait';

const HOUR_MS = 3_600_000;

describe('failover', () => {
  const site = useSite({ nodes: 3 });
  const [sender, recipient] = [() => site.account(1), () => site.account(2)];
  let isFirstNodeDead = false;

  /** The balancer has sent all connections to this node. */
  const killFirstNode = async () => {
    await site.cluster.kill(1);
    isFirstNodeDead = true;
  };
  const setReachable = (isReachable: boolean) => {
    Object.assign(site.balancer, { isDown: !isReachable, dropsResponses: false });
    site.balancer.cutConnections();
  };
  /** Drops all responses from the first request on that has this text. */
  const dropResponsesFrom = async (page: Page, text: string) => {
    let hasBegun = false;
    await page.route('**/jmap/api', (route) => {
      if (!hasBegun && route.request().postData()?.includes(text)) hasBegun = site.balancer.dropsResponses = true;
      return route.continue();
    });
  };
  const begin = async (subject: string, body: string, undoSeconds = 0) => {
    const page = await site.signIn(1);
    // Elsewhere, a draft that the server lacks ends with its tab.
    await markOwnDevice(page);
    await setUndoSeconds(page, undoSeconds);
    await write(page, recipient().address, subject, body);
    return page;
  };
  /** Closes the tab, makes the site reachable, and opens new tabs in the same browser. */
  const reopen = async (page: Page, { tabs = 1, laterMs = 0 } = {}) => {
    const context = page.context();
    await page.close();
    setReachable(true);
    if (laterMs > 0) await context.clock.setSystemTime(Date.now() + laterMs);
    const first = await context.newPage();
    const others = await Promise.all(Array.from({ length: tabs - 1 }, () => context.newPage()));
    await Promise.all([first, ...others].map((tab) => tab.goto(site.url)));
    return first;
  };
  const assertSentOnce = async (page: Page, subject: string, body: string) => {
    await waitUntil('the browser has finished', async () => (await localDrafts(page)).length === 0);
    // A second submission could still be waiting for its time.
    const pending = () => sender().call<QueryResponse>('EmailSubmission/query', { filter: { undoStatus: 'pending' } });
    await waitUntil('no submission is pending', async () => (await pending()).ids.length === 0);
    assert.equal((await onlyOne(recipient(), 'Inbox', subject)).text, body);
    assert.equal((await stored(sender(), 'Sent', subject)).length, 1);
    assert.deepEqual(await stored(sender(), 'Drafts', subject), []);
    assert.equal(await page.getByRole('link', { name: 'Sign in' }).count(), 0);
    assert.equal(new URL(page.url()).pathname, '/');
  };
  afterEach(async () => {
    setReachable(true);
    if (isFirstNodeDead) await site.cluster.restart(1);
    isFirstNodeDead = false;
  });

  it('i27: the node is killed while she writes, and the response to a save is lost', async () => {
    const page = await begin('Writing', 'Before.');
    await composer(page)
      .locator('input[type=file]')
      .setInputFiles({ name: 'a.txt', mimeType: 'text/plain', buffer: Buffer.from('a') });
    await saved(page);
    await dropResponsesFrom(page, 'During.');
    await page.keyboard.type(' During.');
    await waitUntil('the save has taken effect', async () =>
      (await stored(sender(), 'Drafts', 'Writing')).some(({ text }) => text.endsWith('During.')),
    );
    await killFirstNode();
    setReachable(true);
    await page.keyboard.type(' After.');
    await saved(page);
    await waitForCount(sender(), 'Drafts', 'Writing', 1);
    await button(page, 'Send').click();
    await assertSentOnce(page, 'Writing', 'Before. During. After.');
    assert.equal((await onlyOne(recipient(), 'Inbox', 'Writing')).attachments[0]?.size, 1);
  });

  it('i27: the node is killed as she sends', async () => {
    const page = await begin('Sending', 'Once.');
    const submitting = page.waitForRequest((request) => request.postData()?.includes('EmailSubmission/set') ?? false);
    await button(page, 'Send').click();
    await submitting;
    await killFirstNode();
    await assertSentOnce(page, 'Sending', 'Once.');
  });

  it('i27: the node takes the message, and is killed before its response arrives', async () => {
    const page = await begin('Lost response', 'Once.', 5);
    await dropResponsesFrom(page, 'EmailSubmission/set');
    await button(page, 'Send').click();
    await onlyOne(sender(), 'Sent', 'Lost response');
    await killFirstNode();
    setReachable(true);
    await page.getByText('Message sent').waitFor();
    await assertSentOnce(page, 'Lost response', 'Once.');
  });

  it('i27: the response is lost, and the tab is reopened after the server has forgotten the submission', async () => {
    const page = await begin('Forgotten', 'Once.');
    await dropResponsesFrom(page, 'EmailSubmission/set');
    await button(page, 'Send').click();
    await onlyOne(sender(), 'Sent', 'Forgotten');
    // This has the effect of the days after which the server removes them, and no longer recognises a repetition.
    const { ids } = await sender().call<QueryResponse>('EmailSubmission/query', {});
    await sender().call('EmailSubmission/set', { destroy: ids });
    await assertSentOnce(await reopen(page, { laterMs: 2 * HOUR_MS }), 'Forgotten', 'Once.');
  });

  it('i27: no node answers, she writes on and closes the tab, and her text comes back', async () => {
    const page = await begin('Unreachable', 'Saved.');
    await saved(page);
    setReachable(false);
    await page.keyboard.type(' Only here.');
    await composer(page).getByText('Kept in this browser only').waitFor();
    await inspect(page, 'compose-offline');
    await field(page, 'To').pressSequentially('user3@de');
    const again = await reopen(page);
    await field(again, 'Message').getByText('Saved. Only here.').waitFor();
    await field(again, 'To').press('End');
    await again.keyboard.type('mo.test');
    await button(again, 'Send').click();
    await assertSentOnce(again, 'Unreachable', 'Saved. Only here.');
    await onlyOne(site.account(3), 'Inbox', 'Unreachable');
  });

  it('i27: no node answers, she sends and closes the tab, and one of two new tabs sends', async () => {
    const page = await begin('Two tabs', 'Once.');
    setReachable(false);
    await button(page, 'Send').click();
    await page.getByText('Waiting for the server…').waitFor();
    await assertSentOnce(await reopen(page, { tabs: 2 }), 'Two tabs', 'Once.');
  });

  it('i27: a message that has waited for days is not sent without her', async () => {
    const page = await begin('Stale', 'See you tonight.');
    setReachable(false);
    await button(page, 'Send').click();
    const again = await reopen(page, { laterMs: 100 * HOUR_MS });
    await composer(again).getByText('The server has not confirmed that this message was sent.').waitFor();
    assert.deepEqual(await stored(recipient(), 'Inbox', 'Stale'), []);
    await button(again, 'Send').click();
    await assertSentOnce(again, 'Stale', 'See you tonight.');
  });

  it('i27: a waiting message is not sent if she has sent its draft from another device', async () => {
    const page = await begin('Other device', 'Once.');
    await saved(page);
    setReachable(false);
    await button(page, 'Send').click();
    const context = page.context();
    await page.close();
    setReachable(true);
    const phone = await site.signIn(1);
    await setUndoSeconds(phone, 0);
    await phone.getByRole('link', { name: /^Drafts/ }).click();
    await phone.getByRole('option').getByText('Other device').click();
    await button(phone, 'Send').click();
    await phone.getByText('Message sent').waitFor();
    const again = await reopen(await context.newPage());
    await composer(again).getByText('Meanwhile this draft was sent').waitFor();
    await button(again, 'Discard').click();
    await assertSentOnce(again, 'Other device', 'Once.');
  });
});
