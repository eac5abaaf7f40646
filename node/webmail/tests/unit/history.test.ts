// The entries of the history, in a model of the browser.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as nextTask } from 'node:timers/promises';
import { PageHistory } from '../../src/history';

class Tab {
  index: number;
  page = '';
  readonly open: string[] = [];
  readonly history: PageHistory;
  private readonly removers = new Map<string, () => void>();
  private traversals = 0;

  constructor(public entries: { path: string; state: unknown }[] = [{ path: '/', state: null }]) {
    this.index = entries.length - 1;
    const current = () => this.entries[this.index] ?? assert.fail('left the site');
    const entry = (state: unknown, path?: string | URL | null) => ({ state, path: String(path ?? current().path) });
    const history = {
      get state() {
        return current().state;
      },
      pushState: (state: unknown, _: string, path?: string | URL | null) => {
        assert.equal(this.traversals, 0);
        this.entries = [...this.entries.slice(0, this.index + 1), entry(state, path)];
        this.index++;
      },
      replaceState: (state: unknown, _: string, path?: string | URL | null) => {
        assert.equal(this.traversals, 0);
        this.entries[this.index] = entry(state, path);
      },
      go: (steps = 0) => this.traverse(steps),
    };
    const location = {
      get pathname() {
        return current().path;
      },
    };
    this.history = new PageHistory({ history, location }, (path) => (this.page = path));
    this.history.onArrival();
  }

  traverse(steps: number): void {
    this.traversals++;
    setTimeout(() => {
      this.traversals--;
      this.index += steps;
      this.history.onArrival();
    });
  }

  show(name: string, onBack = () => this.hide(name)): void {
    this.open.push(name);
    this.removers.set(name, this.history.addOverlay(onBack));
  }

  hide(name: string): void {
    this.open.splice(this.open.indexOf(name), 1);
    this.removers.get(name)?.();
  }

  /** The paths up to the current entry, once nothing is pending. */
  async paths(): Promise<string[]> {
    do {
      await nextTask();
      await nextTask();
    } while (this.traversals > 0);
    await nextTask();
    return this.entries.slice(0, this.index + 1).map(({ path }) => path);
  }
}

test('Back closes one overlay at a time, and then changes the page', async () => {
  const tab = new Tab();
  tab.history.go('/sent', 'push');
  tab.show('drawer');
  tab.show('dialog');
  assert.deepEqual(await tab.paths(), ['/', '/sent', '/sent', '/sent']);
  for (const open of [['drawer'], [], []]) {
    tab.traverse(-1);
    await tab.paths();
    assert.deepEqual(tab.open, open);
  }
  assert.deepEqual([tab.page, await tab.paths()], ['/', ['/']]);
});

test('an overlay that is closed otherwise leaves no entry, and Forward does not stop at it', async () => {
  const tab = new Tab();
  tab.show('dialog');
  await tab.paths();
  tab.hide('dialog');
  assert.deepEqual(await tab.paths(), ['/']);
  tab.traverse(1);
  assert.deepEqual(await tab.paths(), ['/']);
});

test('a page that is chosen in an overlay takes the place of its entry', async () => {
  const tab = new Tab();
  tab.show('drawer');
  await tab.paths();
  tab.history.go('/sent', 'push');
  tab.hide('drawer');
  tab.history.go('/sent/1', 'push');
  assert.deepEqual(await tab.paths(), ['/', '/sent', '/sent/1']);
});

test('an overlay that stays open gets its entry back', async () => {
  const tab = new Tab();
  tab.show('form', () => tab.show('question'));
  await tab.paths();
  tab.traverse(-1);
  assert.equal((await tab.paths()).length, 3);
  tab.traverse(-1);
  assert.deepEqual([await tab.paths(), tab.open], [['/', '/'], ['form']]);
});

test('going up removes the detail from the history, also through a dialog and after a link to it', async () => {
  const tab = new Tab();
  tab.history.go('/inbox/1', 'push');
  tab.history.go('/inbox/2', 'replace');
  tab.show('folders');
  await tab.paths();
  tab.hide('folders');
  tab.history.go('/', 'up');
  assert.deepEqual(await tab.paths(), ['/']);

  const linked = new Tab([{ path: '/inbox/1', state: null }]);
  linked.history.go('/', 'up');
  assert.deepEqual(await linked.paths(), ['/']);
});

test('a reload drops the entries of overlays', async () => {
  const tab = new Tab();
  tab.show('drawer');
  tab.show('dialog');
  await tab.paths();
  assert.deepEqual(await new Tab(tab.entries).paths(), ['/']);
});
