// What the rest of webmail uses of the settings.
import { lazyModule } from '../lazy-module';
import { lazyComponent } from '../ui/lazy';

const settings = lazyModule(() => import('./on-demand'));

export const SettingsView = lazyComponent(settings, (module) => module.SettingsView, { isView: true });

/** Runs `change`, which renames or moves a folder, and gives the filter rules its new path. */
export async function withRulesFollowing(change: () => Promise<void>): Promise<void> {
  // If the code cannot be loaded, the folder keeps the path that the rules have.
  const { followRenamedFolders } = await settings.load();
  await change();
  await followRenamedFolders();
}
