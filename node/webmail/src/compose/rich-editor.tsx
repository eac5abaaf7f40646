// The editor for rich text, around Squire. All HTML enters it through `forEditor`.
import type { RefObject } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import Squire from 'squire-rte';
import { forEditor, SOURCE_ATTRIBUTE } from './clean-html';
import { FormatBar } from './format-bar';

export interface InlineImages {
  /** Where the browser finds the image with this `cid:` URL. */
  urlOf(source: string): string | undefined;
  /** Makes it a part of the message, and returns its `cid:` URL unless it is refused. */
  add(file: File): string | undefined;
}

export interface EditorHandle {
  insertImage(file: File): void;
}

interface Props {
  html: string;
  label: string;
  onChange: (html: string) => void;
  images?: InlineImages;
  handle?: RefObject<EditorHandle | null>;
}

export function RichEditor(props: Props) {
  const root = useRef<HTMLDivElement>(null);
  const latest = useRef(props);
  latest.current = props;
  const [editor, setEditor] = useState<Squire>();
  /** `given` is the HTML that the parent has. `shown` is what the editor has made of it, which is no change. */
  const html = useRef({ given: '', shown: '' });
  const urlOf = (source: string) => latest.current.images?.urlOf(source);
  const load = (squire: Squire) => {
    squire.setHTML(props.html);
    html.current = { given: props.html, shown: htmlOf(squire) };
  };

  useLayoutEffect(() => {
    if (!root.current) return;
    const squire = new Squire(root.current, {
      blockAttributes: { dir: 'auto' },
      sanitizeToDOMFragment: (source) => forEditor(source, urlOf),
      didError: reportError,
    });
    const addImage = (file: File) => {
      const source = latest.current.images?.add(file);
      return source === undefined ? undefined : { src: urlOf(source) ?? '', [SOURCE_ATTRIBUTE]: source };
    };
    load(squire);
    squire.addEventListener('input', () => {
      const shown = htmlOf(squire);
      if (shown === html.current.shown) return;
      html.current = { given: shown, shown };
      latest.current.onChange(shown);
    });
    squire.addEventListener('willPaste', (event) => {
      const { fragment } = (event as CustomEvent<{ fragment?: DocumentFragment }>).detail;
      if (fragment && latest.current.images) replaceDataImages(fragment, addImage);
    });
    const insertImage = (file: File) => {
      const attributes = addImage(file);
      if (attributes) squire.saveUndoState().insertImage(attributes.src, { ...attributes, alt: file.name });
    };
    if (props.handle) props.handle.current = { insertImage };
    setEditor(squire);
    return () => {
      if (props.handle) props.handle.current = null;
      squire.destroy();
    };
  }, []);
  useLayoutEffect(() => {
    if (editor && props.html !== html.current.given) load(editor);
  }, [props.html]);

  // Each save gives an image a new blob, and ends the old one.
  const reloadImage = ({ target }: Event) => {
    const image = target as HTMLImageElement;
    const url = urlOf(image.getAttribute(SOURCE_ATTRIBUTE) ?? '');
    if (url && url !== image.getAttribute('src')) editor?.modifyDocument(() => image.setAttribute('src', url));
  };
  return (
    <>
      <div
        ref={root}
        class="rich-editor"
        dir="auto"
        role="textbox"
        aria-multiline
        aria-label={props.label}
        tabIndex={0}
        onErrorCapture={reloadImage}
      />
      {editor && <FormatBar editor={editor} />}
    </>
  );
}

/** `getHTML` would take the handles of an image out of the document, which ends their dragging. */
function htmlOf(editor: Squire): string {
  const root = editor.getRoot();
  return root.innerHTML.replace(root.querySelector('.squire-image-resize-container')?.outerHTML ?? '', '');
}

/** Many mail clients do not show `data:` URLs. */
function replaceDataImages(fragment: DocumentFragment, add: (file: File) => Record<string, string> | undefined): void {
  for (const image of fragment.querySelectorAll('img[src^="data:"]')) {
    const file = fileOf(image.getAttribute('src') ?? '');
    const attributes = file && add(file);
    if (!attributes) image.remove();
    for (const [name, value] of Object.entries(attributes ?? {})) image.setAttribute(name, value);
  }
}

function fileOf(dataUrl: string): File | undefined {
  const [, format = '', base64 = ''] = /^data:image\/(\w+);base64,(.*)$/is.exec(dataUrl) ?? [];
  try {
    const bytes = Uint8Array.from(atob(base64), (character) => character.charCodeAt(0));
    return new File([bytes], `image.${format}`, { type: `image/${format}` });
  } catch {
    return undefined;
  }
}
