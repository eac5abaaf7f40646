//! The names of the capabilities (RFC 8620 1.8), and those that a shared account has.

use mail_model::{Rights, SendRight};
use mailstore::record::SNOOZE_RIGHTS;

pub(crate) const CORE: &str = "urn:ietf:params:jmap:core";
pub(crate) const MAIL: &str = "urn:ietf:params:jmap:mail";
pub(crate) const SUBMISSION: &str = "urn:ietf:params:jmap:submission";
pub(crate) const VACATION: &str = "urn:ietf:params:jmap:vacationresponse";
pub(crate) const MDN: &str = "urn:ietf:params:jmap:mdn";
pub(crate) const QUOTA: &str = "urn:ietf:params:jmap:quota";
pub(crate) const SIEVE: &str = "urn:ietf:params:jmap:sieve";
pub(crate) const CONTACTS: &str = "urn:ietf:params:jmap:contacts";
/// This and the next two are still a draft.
pub(crate) const CALENDARS: &str = "urn:ietf:params:jmap:calendars";
/// Every session has it, so that webmail can show an invitation at a site without calendars.
pub(crate) const CALENDARS_PARSE: &str = "urn:ietf:params:jmap:calendars:parse";
pub(crate) const AVAILABILITY: &str = "urn:ietf:params:jmap:principals:availability";
pub(crate) const PRINCIPALS: &str = "urn:ietf:params:jmap:principals";
/// Only accounts have it (RFC 9670 1.5.2).
pub(crate) const PRINCIPALS_OWNER: &str = "urn:ietf:params:jmap:principals:owner";
/// `Mailbox.shareWith`, which is still a draft.
pub(crate) const MAIL_SHARE: &str = "urn:ietf:params:jmap:mail:share";
/// `Email.snoozed`, which is a draft too.
pub(crate) const SNOOZE: &str = "urn:ietf:params:jmap:mail:snooze";
pub(crate) const WEB_PUSH_VAPID: &str = "urn:ietf:params:jmap:webpush-vapid";
/// What Holdfast adds to the standard methods (RFC 8620 1.8).
pub(crate) const EXTENSIONS: &str = "https://holdfast.invalid/jmap/extensions";

/// Whether another's account has a capability for somebody with these rights on all of it. It describes what the store allows, so
/// that clients offer only that.
pub(crate) fn is_offered(capability: &str, rights: Rights, send: SendRight) -> bool {
    match capability {
        CORE | MAIL | MAIL_SHARE | CONTACTS | CALENDARS | CALENDARS_PARSE | EXTENSIONS | PRINCIPALS_OWNER => true,
        SNOOZE => rights.contains(SNOOZE_RIGHTS),
        QUOTA => rights.contains(Rights::PRESET_READ),
        SUBMISSION | MDN => rights.contains(Rights::PRESET_READ) && send != SendRight::None,
        SIEVE | VACATION => rights.contains(Rights::PRESET_MANAGE),
        _ => false,
    }
}
