// What the rest of webmail uses of the settings.
export { followRenamedFolders } from './filters/store';
export { SettingsView } from './settings-view';
