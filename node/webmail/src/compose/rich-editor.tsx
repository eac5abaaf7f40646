// The editor for rich text, around Squire. All HTML enters it through `forEditor`.
import type { RefObject } from 'preact';
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { text } from '../text';
import { run, showToast } from '../ui/toast';
import { blockNavigation } from './block-navigation';
import { forEditor, serialize, SOURCE_ATTRIBUTE } from './clean-html';
import { replaceDataPictures, type AddPicture } from './data-pictures';
import { FormatBar } from './format-bar';
import { MailEditor } from './mail-editor';
import { preparePasted } from './pasted-html';
import { scaledPicture } from './signature-pictures';

export interface InlineImages {
  /** Where the browser finds the image with this `cid:` URL. */
  urlOf(source: string): string | undefined;
  add: AddPicture;
}

export interface EditorHandle {
  insertImage(file: File): void;
  /** At the cursor. */
  insertHtml(html: string): void;
}

interface Props {
  html: string;
  label: string;
  onChange: (html: string) => void;
  /** Without them, as for a signature, pictures are made small, and stay in the HTML. */
  images?: InlineImages;
  handle?: RefObject<EditorHandle | null>;
}

export function RichEditor(props: Props) {
  const root = useRef<HTMLDivElement>(null);
  const latest = useRef(props);
  latest.current = props;
  const [editor, setEditor] = useState<MailEditor>();
  const navigation = useMemo(() => editor && blockNavigation(editor), [editor]);
  /** A picture that is moved within the text also counts as a file. */
  const isOwnDrag = useRef(false);
  /** `given` is the HTML that the parent has. `shown` is what the editor has made of it, which is no change. */
  const html = useRef({ given: '', shown: '' });
  const urlOf = (source: string) => latest.current.images?.urlOf(source);
  const load = (squire: MailEditor) => {
    squire.setHTML(props.html);
    html.current = { given: props.html, shown: htmlOf(squire.getRoot()) };
  };
  const insertPicture = (squire: MailEditor, file: File) => {
    const { images } = latest.current;
    const insert = (src: string, attributes: Record<string, string>) =>
      squire.saveUndoState().insertImage(src, attributes);
    const source = images?.add(file);
    if (source) insert(urlOf(source) ?? '', { [SOURCE_ATTRIBUTE]: source, alt: file.name });
    if (!images) run(scaledPicture(file).then(({ url, width }) => insert(url, { width: String(width), alt: '' })));
  };
  const preparePaste = (source: string) => {
    const { fragment, lacksPictures } = preparePasted(source, (url) => urlOf(url) !== undefined);
    if (lacksPictures) showToast(text.editor.picturesNotPasted);
    if (latest.current.images) replaceDataPictures(fragment, latest.current.images.add);
    return serialize(fragment);
  };

  useLayoutEffect(() => {
    const element = root.current;
    if (!element) return;
    const squire = new MailEditor(element, (source) => forEditor(source, urlOf), preparePaste);
    load(squire);
    squire.addEventListener('input', () => {
      const shown = htmlOf(element);
      if (shown === html.current.shown) return;
      html.current = { given: shown, shown };
      latest.current.onChange(shown);
    });
    const insertImage = (file: File) => insertPicture(squire, file);
    if (props.handle) props.handle.current = { insertImage, insertHtml: (added) => squire.focus().insertHTML(added) };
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
  const insertAll = (files: Iterable<File>) => {
    if (editor) for (const file of files) insertPicture(editor, file);
  };
  // A composer takes its files before they get here.
  const takeFiles = (event: Event, files: FileList | undefined) => {
    if (props.images || !files?.length) return;
    event.preventDefault();
    event.stopImmediatePropagation();
    insertAll(files);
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
        // These are added before Squire adds its own.
        onKeyDownCapture={(event) => navigation?.onKeyDown(event)}
        onKeyUp={navigation?.onKeyUp}
        onMouseDown={navigation?.onMouseDown}
        onPasteCapture={(event) => takeFiles(event, pastedFiles(event))}
        onDragStart={() => (isOwnDrag.current = true)}
        onDragEnd={() => (isOwnDrag.current = false)}
        onDropCapture={(event) => {
          if (!isOwnDrag.current) takeFiles(event, event.dataTransfer?.files);
          isOwnDrag.current = false;
        }}
      />
      {editor && (
        <FormatBar editor={editor} onChoosePicture={() => choosePictures(props.images !== undefined, insertAll)} />
      )}
    </>
  );
}

/** `getHTML` would take the handles of an image out of the document, which ends their dragging. */
function htmlOf(root: Element): string {
  return root.innerHTML.replace(root.querySelector('.squire-image-resize-container')?.outerHTML ?? '', '');
}

/** Office programs add a picture of the text that was copied. That is no file. */
export function pastedFiles({ clipboardData }: ClipboardEvent): FileList | undefined {
  const { files, types = [] } = clipboardData ?? {};
  return types.includes('text/html') && types.includes('text/plain') ? undefined : files;
}

/** A picture that is sent as it is must have a format that mail clients show. */
function choosePictures(isSentUnchanged: boolean, take: (files: Iterable<File>) => void): void {
  const accept = isSentUnchanged ? 'image/png,image/jpeg,image/gif,image/webp' : 'image/*';
  const input = Object.assign(document.createElement('input'), { type: 'file', accept, multiple: true });
  input.addEventListener('change', () => take(input.files ?? []));
  input.click();
}
