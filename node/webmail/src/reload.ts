// Loads the page again without asking, but never in a loop.

const STORAGE_KEY = 'reloaded at';
const RELOAD_INTERVAL_MS_MIN = 30_000;

/** Returns whether the page reloads. It does not if that has just been tried, or if the tab cannot remember it. */
export function reloadOnce(): boolean {
  try {
    if (Date.now() - Number(sessionStorage.getItem(STORAGE_KEY)) < RELOAD_INTERVAL_MS_MIN) return false;
    sessionStorage.setItem(STORAGE_KEY, String(Date.now()));
  } catch {
    return false;
  }
  location.reload();
  return true;
}
