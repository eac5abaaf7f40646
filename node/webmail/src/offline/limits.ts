// The bounds of notifications and of reading offline. The page and the service worker share them.

const HOUR_MS = 60 * 60 * 1000;

/** The copy has the conversations of this many of the newest emails: of the inbox, and of all folders but Junk and Trash. */
export const INBOX_EMAILS_MAX = 200;
export const RECENT_EMAILS_MAX = 300;
/** Of a longer conversation, it has the newest emails. */
export const THREAD_EMAILS_MAX = 50;
export const COPIED_EMAILS_MAX = 2_000;
/** Of those, this many can be read. */
export const BODIES_MAX = 1_000;
/** With their pictures. It is exceeded by at most one batch, and only until the next. */
export const BODY_BYTES_MAX = 50_000_000;
export const BODIES_PER_BATCH = 8;
/** For the inline pictures of one message. */
export const PICTURE_BYTES_MAX = 2_000_000;
export const PICTURES_MAX = 20;
/** No sign-in lasts longer. */
export const COPY_AGE_MS_MAX = 30 * 24 * HOUR_MS;
/** A larger change waits in its tab. */
export const KEPT_CHANGE_EMAILS_MAX = 2_000;

/** After this long without an answer, a read asks whether the server is there at all. A failover is mostly over by then. */
export const PROBE_AFTER_MS = 2_000;
export const PROBE_TIMEOUT_MS = 4_000;
/** After this long without an answer, the service worker takes the stored page. */
export const PAGE_TIMEOUT_MS = 4_000;
/** For a request that nobody waits for. */
export const BACKGROUND_TIMEOUT_MS = 30_000;

/** This many of the newest emails of the inbox are searched for new ones. */
export const CHECKED_EMAILS_MAX = 50;
export const KNOWN_EMAILS_MAX = 4 * CHECKED_EMAILS_MAX;
/** Older mail is imported or restored. Push services keep a message this long. */
export const NEW_MAIL_AGE_MS_MAX = 48 * HOUR_MS;
export const NOTIFICATION_LINES_MAX = 4;
/** The browsers of an account in which notifications are on. One more replaces the oldest. */
export const NOTIFIED_BROWSERS_MAX = 32;
export const SUBSCRIBE_TIMEOUT_MS = 15_000;
/** A verification that takes longer is lost. The server allows 20 subscriptions an hour. */
export const VERIFICATION_TIMEOUT_MS = 10 * 60 * 1000;
export const RENEWAL_INTERVAL_MS = 6 * HOUR_MS;
/** The server shortens it to 14 days, and to the end of the sign-in. */
export const SUBSCRIPTION_MS = 30 * 24 * HOUR_MS;
