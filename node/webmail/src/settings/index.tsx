// What the rest of webmail uses of the settings.
export declare function SettingsView(props: { tab?: string }): null;
