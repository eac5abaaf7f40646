// The dialog that shows a Sieve script as text, and saves it if the server finds it valid.
import { useRef, useState } from 'preact/hooks';
import { text } from '../../text';
import { UserError } from '../../text/error';
import { openDialog } from '../../ui/dialog';
import { DialogForm } from '../../ui/dialog-form';
import { changeScripts, loadSource, putScript, type Script } from './scripts';
import { readScript, SCRIPT_NAME } from './sieve';

const messages = text.settings.scripts;

/** Without `script`, it creates one. */
export async function editScript(script?: Script): Promise<void> {
  const source = script ? await loadSource(script) : '';
  await openDialog(
    script ? messages.titleOf(script.name) : messages.create,
    (close) => <ScriptEditor script={script} initial={source} close={() => close()} />,
    { isWide: true },
  );
}

/** A text field has LF, and Sieve has CR LF. */
function withCrLf(source: string): string {
  return source.replace(/\r?\n/g, '\r\n');
}

function ScriptEditor({ script, initial, close }: { script?: Script; initial: string; close: () => void }) {
  const [name, setName] = useState(script?.name ?? '');
  const [source, setSource] = useState(initial);
  const area = useRef<HTMLTextAreaElement>(null);
  /** The stored text that the user knows of, and so may replace. */
  const seen = useRef(script?.blobId);
  const store = () =>
    changeScripts(async ({ list }) => {
      const stored = list.find((other) => (script ? other.id === script.id : other.name === name.trim()));
      if (stored?.blobId !== seen.current) {
        if (stored && (await loadSource(stored)) === withCrLf(source)) return undefined;
        if (!script) throw new UserError(messages.nameIsTaken);
        seen.current = stored?.blobId;
        throw new UserError(messages.changed);
      }
      return putScript(stored, script?.name ?? name.trim(), withCrLf(source));
    });
  const save = async () => {
    try {
      // ManageSieve stores any bytes, and those that are not UTF-8 were replaced when the script was read.
      if (source !== initial && source.includes('\ufffd')) throw new UserError(messages.notUtf8);
      if (withCrLf(source) !== withCrLf(initial)) await store();
      close();
    } catch (error) {
      const line = /\bline (\d+):/.exec(error instanceof UserError ? error.message : '')?.[1];
      if (line && area.current) selectLine(area.current, Number(line));
      throw error;
    }
  };
  const [isGenerated] = useState(() => script?.name === SCRIPT_NAME && readScript(initial)?.isEdited === false);
  return (
    <DialogForm onSubmit={save} onCancel={close}>
      {isGenerated && <p class="notice warning">{messages.generatedWarning}</p>}
      {!script && (
        <label class="field">
          {messages.name}
          <input
            value={name}
            dir="auto"
            autocomplete="off"
            autofocus
            required
            onInput={(event) => setName(event.currentTarget.value)}
          />
        </label>
      )}
      <label class="field">
        {messages.source}
        <textarea
          ref={area}
          class="settings-source"
          dir="ltr"
          defaultValue={initial}
          wrap="off"
          spellcheck={false}
          autocapitalize="none"
          autofocus={script !== undefined}
          required
          onInput={(event) => setSource(event.currentTarget.value)}
        />
      </label>
    </DialogForm>
  );
}

/** Lines count from 1. */
function selectLine(area: HTMLTextAreaElement, line: number): void {
  const lines = area.value.split('\n');
  const start = lines.slice(0, line - 1).reduce((sum, { length }) => sum + length + 1, 0);
  area.focus();
  area.setSelectionRange(start, start + (lines[line - 1]?.length ?? 0));
  area.scrollTop = (line - 1) * parseFloat(getComputedStyle(area).lineHeight) - area.clientHeight / 2;
}
