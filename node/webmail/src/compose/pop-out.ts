// Moves a draft into a browser window of its own, and takes over what follows when that window closes.
//
// The draft stays here until the window has loaded and asks for it, so a window that fails to load loses nothing.
import { pathOf } from '../router';
import { text } from '../text';
import { run, showToast } from '../ui/toast';
import { afterSend } from './after-send';
import type { Draft } from './draft';
import { newDraft, reopenSubmitted } from './open';
import { moveToDrafts } from './submission';
import { onNote, tell, type Note } from './window-notes';

/** Wider than the layout for phones. */
const FEATURES = 'popup,width=860,height=720';

/** The drafts whose windows have not asked for them yet, by their keys. */
const leaving = new Map<string, { draft: Draft; target: Window }>();

export function popOut(draft: Draft): void {
  leaving.get(draft.key)?.target.close();
  const target = window.open(pathOf({ view: 'compose', draftKey: draft.key }), '_blank', FEATURES);
  if (target) leaving.set(draft.key, { draft, target });
  else draft.notice.value = text.compose.popOutBlocked;
}

async function handOver(draft: Draft, target: Window): Promise<void> {
  if (!(await draft.handOver((record) => tell(target, { kind: 'record', record })))) target.close();
}

/** For the lifetime of the page. */
export function serveWindows(): void {
  onNote(take);
}

function take(note: Note): boolean {
  switch (note.kind) {
    case 'ready': {
      const entry = leaving.get(note.key);
      leaving.delete(note.key);
      if (entry) run(handOver(entry.draft, entry.target));
      return entry !== undefined;
    }
    case 'kept':
      showToast(text.compose.saving.inDrafts);
      return true;
    case 'discarded': {
      const undo = async () => {
        if (note.savedId) await moveToDrafts(note.savedId);
        newDraft(note.content, note.savedId).resume();
      };
      showToast(text.compose.discarded, { undo, channel: `discard ${note.savedId ?? ''}` });
      return true;
    }
    case 'submitted':
      afterSend(note.content, note.order, note.submission, reopenSubmitted);
      return true;
    case 'ended':
      return true;
    case 'record':
      return false;
  }
}
