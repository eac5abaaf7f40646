// Keeps one empty frame loaded for the next HTML message, since loading a frame takes longer than all else that shows one.
//
// Invariant: the spare frame has never held a message, and does not allow remote images.
import { text } from '../text';
import { frameSource, SANDBOX } from './frame';

/** What is on its way to the screen is painted by then. */
const SPARE_DELAY_MS = 150;

/** Any other way of moving a frame loads it again. Not every browser has this one. */
const canMove = () => 'moveBefore' in document.body;

let spare: { frame: HTMLIFrameElement; isLoaded: boolean } | undefined;
let isDue = false;

function newFrame(isRemote: boolean): HTMLIFrameElement {
  const frame = document.createElement('iframe');
  const attributes = { title: text.message.body.frame, sandbox: SANDBOX, referrerpolicy: 'no-referrer' };
  for (const [name, value] of Object.entries({ ...attributes, ...frameSource(isRemote) }))
    frame.setAttribute(name, value);
  return frame;
}

/** Loads the spare frame soon, unless there is one. */
export function prepareFrame(): void {
  if (spare || isDue || !canMove()) return;
  isDue = true;
  setTimeout(() => {
    const created = (spare = { frame: newFrame(false), isLoaded: false as boolean });
    isDue = false;
    created.frame.hidden = true;
    created.frame.addEventListener('load', () => (created.isLoaded = true), { once: true });
    document.body.append(created.frame);
  }, SPARE_DELAY_MS);
}

/** Puts an empty frame into `box`. `onLoad` is called whenever it has a new document, which may be at once. */
export function addFrame(
  box: HTMLElement,
  isRemote: boolean,
  onLoad: (frame: HTMLIFrameElement) => void,
): HTMLIFrameElement {
  const loaded = !isRemote && spare?.isLoaded && box.isConnected ? spare.frame : undefined;
  const frame = loaded ?? newFrame(isRemote);
  frame.addEventListener('load', () => onLoad(frame));
  if (loaded) {
    spare = undefined;
    box.moveBefore(frame, null);
    frame.hidden = false;
    onLoad(frame);
  } else box.append(frame);
  prepareFrame();
  return frame;
}
