// Opens the session, sends the first requests and loads the catalogue, and then starts webmail. The page preloads the rest.
//
// Invariant: nothing that this file imports reads `text`.
import { hasSession, openSession } from './jmap/session';
import { awaitInstallOffer } from './offline/installation';
import { reloadOnce } from './reload';
import { sendFirstRequests } from './store/first-requests';
import { prepareDateFormats } from './text/format';
import { loadPageLanguage } from './text/page-language';

const sessionTag = document.querySelector<HTMLMetaElement>('meta[name=jmap-session]');
sessionTag?.remove();
const opening = openSession(sessionTag?.content);
// `start` reports the failure.
opening.catch(() => undefined);
if (hasSession()) sendFirstRequests();
awaitInstallOffer();

const loadingTexts = loadPageLanguage();
prepareDateFormats();

loadingTexts
  .then(() => import('./start'))
  .then(({ start }) => start(opening))
  .catch((error: unknown) => {
    console.error(error);
    // A node has died or was upgraded while the page was loading.
    if (!reloadOnce()) document.getElementById('failed')?.removeAttribute('hidden');
  });
