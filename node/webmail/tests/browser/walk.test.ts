// The short walk of `make test-system`: a newcomer's first minutes, on three nodes of which one dies.
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { message } from '../support/mail';
import { inspect, row, useSite } from '../support/site';
import { waitUntil } from '../support/wait';

describe('a walk through webmail', () => {
  const site = useSite({ nodes: 3, demoOptions: ['--sample-mail'] });

  it('i27: reads new mail, answers it while the node dies, archives it and signs out', async () => {
    const [page, colleague] = [await site.signIn(1), site.account(2)];
    await row(page, 'Welcome to').waitFor();
    await inspect(page, 'walk-inbox');

    const fields = { From: colleague.address, Subject: 'Lunch <b>today</b>?', 'Content-Type': 'text/html' };
    await site.account(1).deliver(message(fields, '<p>Is <i>noon</i> fine?<script>throw new Error()</script>'));
    await row(page, 'Lunch <b>today</b>?').click();
    await page.frameLocator('.thread-pane iframe').getByText('Is noon fine?').waitFor();
    await inspect(page, 'walk-message');

    await page.keyboard.press('r');
    await waitUntil('the editor has the focus', () =>
      page.evaluate(() => document.activeElement?.matches('textarea, [contenteditable]')),
    );
    await page.keyboard.type('Noon is ');
    await site.cluster.kill(1);
    await page.keyboard.type('fine.');
    await inspect(page, 'walk-reply');
    await page.keyboard.press('Control+Enter');
    const received = () => colleague.emailsIn<{ preview: string }>('Inbox', ['preview']).catch(() => []);
    await waitUntil('the answer has arrived', async () => (await received()).length > 0);

    await page.getByRole('button', { name: 'Archive', exact: true }).click();
    await row(page, 'Lunch <b>today</b>?').waitFor({ state: 'detached' });
    await page.getByLabel('Search all folders').fill('from:user2 noon');
    await page.keyboard.press('Enter');
    await row(page, 'Lunch <b>today</b>?').filter({ hasText: 'Archive' }).waitFor();

    await page.getByRole('button', { name: 'Sign out' }).click();
    await page.getByLabel('Your password').waitFor();
    await inspect(page, 'walk-sign-in');
    assert.deepEqual(await page.evaluate(() => [localStorage, sessionStorage].flatMap(Object.keys)), []);
    assert.deepEqual(
      (await received()).map(({ preview }) => preview.slice(0, 13)),
      ['Noon is fine.'],
    );
  });
});
