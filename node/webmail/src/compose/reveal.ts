// Scrolls a conversation so that the composer below it has room, and the end of the message stays in sight.

/** The fields, the buttons and about ten lines. */
const COMPOSER_PX_MIN = 420;
/** How much of the pane is left to the message. */
const MESSAGE_SHARE_MIN = 0.15;
const MESSAGE_SHARE_MAX = 0.4;

export function reveal(composer: Element | null): void {
  const pane = composer?.closest('.scroller');
  if (!composer || !pane) return;
  const { top, height } = pane.getBoundingClientRect();
  const wanted = Math.min(Math.max(height - COMPOSER_PX_MIN, MESSAGE_SHARE_MIN * height), MESSAGE_SHARE_MAX * height);
  pane.scrollBy({ top: composer.getBoundingClientRect().top - top - wanted });
}
