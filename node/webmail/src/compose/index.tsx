// What the rest of webmail uses of writing. The states of a draft, and their invariants, are in `draft.ts`.
import { useEffect } from 'preact/hooks';
import type { Id } from '../jmap/types';
import { mailAccount } from '../store/accounts';
import { text } from '../text';
import { lazyComponent } from '../ui/lazy';
import { run } from '../ui/toast';
import { opening } from './dock';
import { LoadingComposer } from './loading-composer';
import { recordKeys } from './local-drafts';
import type * as OnDemand from './on-demand';
import { followScheduled } from './scheduled-mail';
import { writing } from './writing';
import './compose.css';

export { saveDrafts, withoutOpenDrafts } from './dock';
export { removeOutdatedRecords } from './local-drafts';
export { parseMailto } from './mailto';
export type { Original } from './original';
export { isInTrash, mayDelete, mayDeleteFolder } from './scheduled-deletion';
export { scheduledCount } from './scheduled-mail';
export { ScheduledMark, ScheduledNotice } from './scheduled-marks';

/** A list starts the prefetch as soon as it is shown. This is for the other views. */
const PREFETCH_DELAY_MS = 1_000;

/** So that writing works at once, and in an outage. */
export const prefetchComposer = writing.prefetch;

/** Wraps a function that opens a composer. Until the code is there, an empty one is shown. */
function opener<Values extends unknown[]>(pick: (module: typeof OnDemand) => (...values: Values) => void) {
  const openWhenLoaded = async (values: Values) => {
    const request = (opening.value = {});
    try {
      const module = await writing.load();
      if (opening.value === request) pick(module)(...values);
    } finally {
      if (opening.value === request) opening.value = undefined;
    }
  };
  return (...values: Values): void => {
    const module = writing.loaded.peek();
    if (module) pick(module)(...values);
    else run(openWhenLoaded(values));
  };
}

export const compose = opener((module) => module.compose);
export const composeMailto = opener((module) => module.composeMailto);
export const editTemplate = opener((module) => module.editTemplate);
export const writeFromTemplate = opener((module) => module.writeFromTemplate);
export const openDraft = opener((module) => module.openDraft);
export const reply = opener((module) => module.reply);
export const sendMailto: typeof OnDemand.sendMailto = async (...values) => (await writing.load()).sendMailto(...values);
export const takeDraft: typeof OnDemand.takeDraft = async (...values) => (await writing.load()).takeDraft(...values);

export const ComposeView = lazyComponent(writing, (module) => module.ComposeView, { isView: true });
export const IdentitySettings = lazyComponent(writing, (module) => module.IdentitySettings, { isView: true });
export const ScheduledView = lazyComponent(writing, (module) => module.ScheduledView, { isView: true });

/** Goes below the messages of the open conversation. */
export function InlineComposer(props: { accountId: Id; emails: { id: Id }[] }) {
  const module = writing.loaded.value;
  return module ? <module.InlineComposer {...props} /> : null;
}

export function Composers() {
  const hasFolders = mailAccount().mailboxes.byId.value !== undefined;
  useEffect(() => {
    if (!hasFolders) return;
    followScheduled();
    // The loaded dock restores the drafts that the browser has kept.
    setTimeout(prefetchComposer, recordKeys().length > 0 ? 0 : PREFETCH_DELAY_MS);
  }, [hasFolders]);
  const module = writing.loaded.value;
  if (module) return <module.Composers />;
  if (!opening.value) return null;
  return (
    <section class="composer-dock" aria-label={text.compose.openDrafts}>
      <LoadingComposer />
    </section>
  );
}
