// What the rest of webmail uses of writing. The states of a draft, and their invariants, are in `draft.ts`.
import './compose.css';

export { Composers } from './composers';
export { saveDrafts } from './dock';
export { IdentitySettings } from './identity-settings';
export { removeExpiredRecords } from './local-drafts';
export { parseMailto } from './mailto';
export { compose, composeMailto, openDraft, reply, takeDraft } from './open';
export type { Original } from './original';
export { scheduledCount, ScheduledView } from './scheduled';
export { sendMailto } from './send-mailto';
