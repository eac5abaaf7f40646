// The browser's offer to install webmail as an app. It comes once, soon after the page has loaded, so `main.ts` listens for it.
import { signal } from '@preact/signals';

/** Only Chromium has it. Other browsers install from their own menu. */
type Offer = Event & { prompt(): Promise<unknown> };

export const installOffer = signal<Offer | undefined>(undefined);

export function awaitInstallOffer(): void {
  addEventListener('beforeinstallprompt', (event) => {
    // A phone would cover the list with a bar of its own.
    event.preventDefault();
    installOffer.value = event as Offer;
  });
  addEventListener('appinstalled', () => (installOffer.value = undefined));
}

/** An offer can be used once. If the user declines, the browser makes a new one. */
export async function install(): Promise<void> {
  const offer = installOffer.peek();
  installOffer.value = undefined;
  await offer?.prompt();
}
