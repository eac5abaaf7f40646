// Carries conversations from the list to a folder or a label in the sidebar.
import { useState } from 'preact/hooks';
import type { Mailbox } from '../jmap/types';

const MEDIA_TYPE = 'application/x-holdfast-conversations';

export type DropTarget = Mailbox | { label: string };

let drop: ((target: DropTarget) => void) | undefined;

export function startDrag({ dataTransfer }: DragEvent, caption: string, onDrop: (target: DropTarget) => void): void {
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
function isOwnDrag({ dataTransfer }: DragEvent): boolean {
  return Boolean(drop && dataTransfer?.types.includes(MEDIA_TYPE));
}

/** Gives the listeners for an element that stands for `target`. Without one, the element takes no drops. */
export function useDropTarget(target: DropTarget | undefined) {
  const [isOver, setOver] = useState(false);
  const onDragOver = (event: DragEvent) => {
    if (!target || !isOwnDrag(event)) return;
    event.preventDefault();
    setOver(true);
  };
  const onDrop = (event: DragEvent) => {
    event.preventDefault();
    setOver(false);
    if (target) drop?.(target);
    endDrag();
  };
  return { isOver, listeners: { onDragEnter: onDragOver, onDragOver, onDragLeave: () => setOver(false), onDrop } };
}
