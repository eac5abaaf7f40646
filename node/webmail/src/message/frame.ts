// The frame around HTML mail. It must hold even if the node's sanitiser lets everything through.
//
// Invariants
// - The sandbox never has `allow-scripts`. With `allow-same-origin`, a script could act as the user.
// - A message enters only a document that has a content security policy of its own.
import { session } from '../jmap/session';

/** `allow-same-origin` gives inline images the cookie, and lets the page fill and measure the frame. */
export const SANDBOX = 'allow-same-origin allow-popups allow-popups-to-escape-sandbox';

/** An empty document whose policy allows remote images. A `srcdoc` could only narrow the policy of the page. */
const REMOTE_FRAME = '/remote-frame';

/** The attribute that gives a frame its empty document. */
export function frameSource(isRemote: boolean): { src: string } | { srcdoc: string } {
  if (isRemote) return { src: REMOTE_FRAME };
  const downloads = new URL(session().downloadUrl.replace(/\{.*/, ''), location.href).href;
  const policy = `default-src 'none'; style-src 'unsafe-inline'; img-src data: ${downloads}; form-action 'none'; base-uri 'none'`;
  return { srcdoc: `<!doctype html><meta http-equiv="Content-Security-Policy" content="${policy}">` };
}

/** The document of a frame that has loaded its `frameSource`, with `css` in it. `undefined` if it has another one. */
export function openFrame(frame: HTMLIFrameElement, css: string): Document | undefined {
  const inner = frame.contentDocument;
  if (!inner || !['about:srcdoc', location.origin + REMOTE_FRAME].includes(inner.URL)) return undefined;
  inner.head.append(
    Object.assign(inner.createElement('meta'), { httpEquiv: 'x-dns-prefetch-control', content: 'off' }),
    Object.assign(inner.createElement('style'), { textContent: css }),
  );
  return inner;
}
