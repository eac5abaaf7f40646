// Keeps the browser's history in step with the page and with the overlays above it, such as dialogs.
//
// Invariants, whenever nothing is pending
// - Each open overlay has one entry, above that of the page. So Back closes an overlay before it changes the page.
// - No entry of an overlay lies below a page.
// The browser goes back only some time after it is asked to. Changes that come meanwhile wait for it.

/** What an entry holds. */
interface EntryState {
  /** How many overlays are open at this entry. */
  overlays: number;
  /** The path of the page before this one. */
  previous?: string;
}

/** `up` leaves a page for the one that contains it, so that Back does not return to it. */
export type Move = 'push' | 'replace' | 'up';

export interface Browser {
  history: Pick<History, 'state' | 'pushState' | 'replaceState' | 'go'>;
  location: Pick<Location, 'pathname'>;
}

/** A step back reports nothing if it only changes a frame. */
const TRAVERSAL_TIMEOUT_MS = 3_000;

export class PageHistory {
  private readonly overlays: { close: () => void }[] = [];
  private readonly moves: { path: string; move: Move }[] = [];
  /** The page that is shown, which the browser's address may not name yet. */
  private path?: string;
  /** The timeout of the step back that this class has asked for. */
  private traversal?: ReturnType<typeof setTimeout>;
  private isClosingOverlays = false;

  constructor(
    private readonly browser: Browser,
    /** Called when the user has gone to another page of the history. */
    private readonly onPage: (path: string) => void,
  ) {}

  go(path: string, move: Move): void {
    this.path = path;
    this.moves.push({ path, move });
    this.update();
  }

  /** Back calls `close`. Returns the function to call once the overlay is gone. One that stays gets a new entry. */
  addOverlay(close: () => void): () => void {
    const overlay = { close };
    this.overlays.push(overlay);
    // An overlay that replaces another takes over its entry.
    queueMicrotask(() => this.update());
    return () => {
      this.overlays.splice(this.overlays.indexOf(overlay), 1);
      queueMicrotask(() => this.update());
    };
  }

  /** To be called at the start, and for `popstate`. */
  onArrival(): void {
    if (this.traversal !== undefined) {
      this.endTraversal();
      return;
    }
    const path = this.browser.location.pathname;
    const kept = path === this.path ? this.entry.overlays : 0;
    this.isClosingOverlays = true;
    for (const { close } of this.overlays.slice(kept).reverse()) close();
    if (path !== this.path) {
      this.path = path;
      this.onPage(path);
    }
    // They are gone once the page is rendered.
    setTimeout(() => {
      this.isClosingOverlays = false;
      this.update();
    });
  }

  private get entry(): EntryState {
    return { overlays: 0, ...(this.browser.history.state as EntryState | null) };
  }

  private update(): void {
    const { history, location } = this.browser;
    while (this.traversal === undefined && !this.isClosingOverlays) {
      const [{ overlays, previous }, next] = [this.entry, this.moves[0]];
      const wanted = next ? 0 : this.overlays.length;
      if (next?.path === location.pathname) this.moves.shift();
      else if (overlays > wanted) this.goBack(overlays - wanted);
      else if (overlays < wanted) history.pushState({ overlays: overlays + 1, previous }, '');
      else if (!next) return;
      else if (next.move === 'up' && next.path === previous) this.goBack(1);
      else {
        this.moves.shift();
        if (next.move === 'push') history.pushState({ overlays, previous: location.pathname }, '', next.path);
        else history.replaceState({ overlays, previous }, '', next.path);
      }
    }
  }

  private goBack(steps: number): void {
    this.traversal = setTimeout(() => {
      // The current entry then serves as that of the page.
      this.browser.history.replaceState(null, '');
      this.endTraversal();
    }, TRAVERSAL_TIMEOUT_MS);
    this.browser.history.go(-steps);
  }

  private endTraversal(): void {
    clearTimeout(this.traversal);
    this.traversal = undefined;
    // The user may have pressed Back at the same moment.
    if (this.moves.length === 0 && this.browser.location.pathname !== this.path) this.onArrival();
    else this.update();
  }
}
