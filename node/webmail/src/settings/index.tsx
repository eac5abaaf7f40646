// What the rest of webmail uses of the settings.
import type { Id } from '../jmap/types';
import { lazyModule } from '../lazy-module';
import { lazyComponent } from '../ui/lazy';

const settings = lazyModule(() => import('./on-demand'));

export const SettingsView = lazyComponent(settings, (module) => module.SettingsView, { isView: true });

/** Opens the editor for a new filter rule that matches this email of the user's own account. */
export async function createRuleLike(emailId: Id): Promise<void> {
  await (await settings.load()).createRuleLike(emailId);
}

/** The names of the filter rules that add this label. */
export async function rulesWithLabel(keyword: string): Promise<string[]> {
  return (await settings.load()).rulesWithLabel(keyword);
}

/** Runs `change`, which renames or moves a folder, and gives the filter rules its new path. */
export async function withRulesFollowing(change: () => Promise<void>): Promise<void> {
  // If the code cannot be loaded, the folder keeps the path that the rules have.
  const { followRenamedFolders } = await settings.load();
  await change();
  await followRenamedFolders();
}
