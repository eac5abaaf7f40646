// The part of writing that is not in the first load. `index.tsx` loads it.
export { Composers } from './composers';
export { IdentitySettings } from './identity-settings';
export { compose, composeMailto, openDraft, reply, takeDraft } from './open';
export { ScheduledView } from './scheduled';
export { sendMailto } from './send-mailto';
