// What the first rows and the next message must not wait for. `tests/bench` has the times.
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { message } from '../support/mail';
import { row, useSite } from '../support/site';
import { waitUntil } from '../support/wait';

const html = (Subject: string) => message({ Subject, 'Content-Type': 'text/html' }, `<p>Text of ${Subject}</p>`);

describe('speed', () => {
  const site = useSite();

  it('a new tab shows the first rows without waiting for the folders', async () => {
    await site.account(1).deliver(html('First'));
    const page = await (await site.signIn(1)).context().newPage();
    await page.route('**/jmap/api', (route) =>
      route.request().postData()?.includes('"Mailbox/get"') ? undefined : route.continue(),
    );
    await page.goto(site.url);
    await row(page, 'First').waitFor();
    assert.equal(await page.locator('.folder').count(), 0);
  });

  it('the first screen uses the responses to requests that have not waited for its code', async () => {
    await site.account(3).deliver(html('Early'));
    const page = await (await site.signIn(3)).context().newPage();
    const bodies: string[] = [];
    page.on('request', (request) => bodies.push(request.postData() ?? ''));
    const counts = () =>
      [/"Preference\/get".*"Mailbox\/get"/, /"Email\/query".*"limit":24\b/].map(
        (pattern) => bodies.filter((body) => pattern.test(body)).length,
      );
    await page.route('**/assets/start-*', async (route) => {
      await waitUntil('both requests are sent', () => counts().every(Boolean));
      await route.continue();
    });
    await page.goto(site.url, { waitUntil: 'commit' });
    await row(page, 'Early').waitFor();
    await page.locator('.folder').first().waitFor();
    assert.deepEqual(counts(), [1, 1]);
  });

  it('each HTML message gets an empty frame that has loaded before', async () => {
    await site.account(2).deliver(html('One'), html('Two'));
    const page = await site.signIn(2);
    for (const subject of ['One', 'Two']) {
      const spare = await page.waitForFunction(() => {
        const inner = document.querySelector<HTMLIFrameElement>('body > iframe[hidden]')?.contentDocument;
        return inner?.URL === 'about:srcdoc' && inner.readyState === 'complete' && inner;
      });
      const spareText = () => spare.evaluate((inner) => inner && inner.body.textContent);
      assert.equal(await spareText(), '');
      await row(page, subject).click();
      await page.frameLocator('.message iframe').getByText(`Text of ${subject}`).waitFor();
      assert.equal(String(await spareText()).trim(), `Text of ${subject}`);
    }
  });
});
