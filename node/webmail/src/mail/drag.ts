// Carries conversations from the list to a folder in the sidebar.
import type { Mailbox } from '../jmap/types';

const MEDIA_TYPE = 'application/x-holdfast-conversations';

let drop: ((target: Mailbox) => void) | undefined;

export function startDrag({ dataTransfer }: DragEvent, caption: string, onDrop: (target: Mailbox) => void): void {
  if (!dataTransfer) return;
  drop = onDrop;
  dataTransfer.setData(MEDIA_TYPE, 'conversations');
  dataTransfer.effectAllowed = 'move';
  // The browser copies the element when this event ends.
  const image = Object.assign(document.createElement('div'), {
    className: 'drag-image truncate',
    textContent: caption,
  });
  document.body.append(image);
  dataTransfer.setDragImage(image, 0, 0);
  setTimeout(() => image.remove());
}

export function endDrag(): void {
  drop = undefined;
}

/** False for files, and for conversations from another tab. */
export function isOwnDrag({ dataTransfer }: DragEvent): boolean {
  return Boolean(drop && dataTransfer?.types.includes(MEDIA_TYPE));
}

export function dropOn(target: Mailbox): void {
  drop?.(target);
  endDrag();
}
