// The part of writing that is not in the first load. `index.tsx` loads it.
export { ComposeView } from './compose-view';
export { Composers } from './composers';
export { IdentitySettings } from './identity-settings';
export { InlineComposer } from './inline-composer';
export { compose, composeMailto, openDraft, reply, takeDraft } from './open';
export { cancelAndEdit, cancelForDeletion, ScheduledView } from './scheduled';
export { sendMailto } from './send-mailto';
export { editTemplate, writeFromTemplate } from './template-commands';
export { htmlToText } from './clean-html';
export { ownAmong } from './reply-fields';
