// The part of the settings that is not in the first load. `index.tsx` loads it.
export { followRenamedFolders } from './filters/store';
export { SettingsView } from './settings-view';
