// The part of the settings that is not in the first load. `index.tsx` loads it.
export { createRuleLike } from './filters/from-message';
export { followRenamedFolders, rulesWithLabel } from './filters/store';
export { SettingsView } from './settings-view';
