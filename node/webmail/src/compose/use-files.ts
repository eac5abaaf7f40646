// Takes the files that are dropped on a composer, or pasted into it.
import type { RefObject } from 'preact';
import { useRef, useState } from 'preact/hooks';
import { attach } from './commands';
import type { Draft } from './draft';
import { pastedFiles, type EditorHandle } from './rich-editor';

const INLINE_TYPES = /^image\/(png|jpeg|gif|webp)$/;

/** `handlers` are for the composer's element. They capture, so that the editor does not see the files. */
export function useFiles(draft: Draft, editor: RefObject<EditorHandle | null>) {
  const [isDragOver, setIsDragOver] = useState(false);
  /** An image that is moved within the text also counts as a file. */
  const isOwnDrag = useRef(false);
  const hasFiles = ({ dataTransfer }: DragEvent) => !isOwnDrag.current && dataTransfer?.types.includes('Files');

  const take = (event: Event, files: FileList | undefined) => {
    event.preventDefault();
    event.stopPropagation();
    const inText = (event.target as Partial<Element>).closest?.('.rich-editor') && editor.current;
    for (const file of files ?? []) {
      if (inText && INLINE_TYPES.test(file.type)) inText.insertImage(file);
      else attach(draft, file);
    }
  };
  const handlers = {
    onDragStartCapture: () => (isOwnDrag.current = true),
    onDragEndCapture: () => (isOwnDrag.current = false),
    onDragOver: (event: DragEvent) => {
      if (!hasFiles(event)) return;
      event.preventDefault();
      setIsDragOver(true);
    },
    onDragLeave: () => setIsDragOver(false),
    onDropCapture: (event: DragEvent) => {
      setIsDragOver(false);
      if (hasFiles(event)) take(event, event.dataTransfer?.files);
      isOwnDrag.current = false;
    },
    onPasteCapture: (event: ClipboardEvent) => {
      const files = pastedFiles(event);
      if (files?.length) take(event, files);
    },
  };
  return { isDragOver, handlers };
}
