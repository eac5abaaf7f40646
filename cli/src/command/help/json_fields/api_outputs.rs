//! The `--json` outputs that are types of the admin API. Their schemas describe their fields.

use admin_api as api;
use schemars::{JsonSchema, Schema, SchemaGenerator};

/// A type of the API, and the commands that print it.
pub(super) struct ApiOutput {
    /// An option after a command selects another output of that command.
    pub(super) commands: &'static [&'static str],
    /// The sentence before the list of fields.
    pub(super) introduction: &'static str,
    pub(super) schema: fn(&mut SchemaGenerator) -> Schema,
}

const fn output<T: JsonSchema>(commands: &'static [&'static str], introduction: &'static str) -> ApiOutput {
    ApiOutput {
        commands,
        introduction,
        schema: T::json_schema,
    }
}

const OBJECT: &str = "An object with these fields:";
const ARRAY: &str = "An array of objects with these fields:";
const ARRAY_WITHOUT_ARGUMENTS: &str = "Without arguments, an array of objects with these fields:";

pub(super) const API_OUTPUTS: &[ApiOutput] = &[
    output::<api::AppPasswordRow>(&["account app-password list"], ARRAY),
    output::<api::OutboundSettingsRow>(&["account forward", "account allowance"], ARRAY_WITHOUT_ARGUMENTS),
    output::<api::IdentityRow>(
        &["account identity clear"],
        "It adds the array of the changed `identities` as they were, with these fields:",
    ),
    output::<api::RemovedRow>(&["account list --removed"], ARRAY),
    output::<api::AccountMoveRow>(&["account move --status"], ARRAY),
    output::<api::SupersededCopyRow>(&["account move --superseded"], ARRAY),
    output::<api::PasskeyRow>(&["account passkey list"], ARRAY),
    output::<api::MovedRow>(&["account referral"], ARRAY_WITHOUT_ARGUMENTS),
    output::<api::ForeignFromRow>(&["account send-as missing"], ARRAY),
    output::<api::VacationRow>(
        &["account vacation"],
        "An object with these fields, also after a change:",
    ),
    output::<api::AliasRow>(
        &["alias list"],
        "An array of objects with these fields, in which a catch-all has `@` and its domain as the address:",
    ),
    output::<api::AnnouncementRow>(&["announce --list"], ARRAY),
    output::<api::AuditRow>(&["audit"], ARRAY),
    output::<api::AuditStatus>(&["audit retention"], OBJECT),
    output::<api::BackupReport>(&["backup status"], OBJECT),
    output::<api::DeletedEventsReport>(&["calendar deleted"], OBJECT),
    output::<api::CalendarRow>(
        &["calendar list"],
        "An array with the `address`, the `error` and the `calendars` of each account. A calendar has these fields:",
    ),
    output::<api::PublishedCalendar>(&["calendar publish"], OBJECT),
    output::<api::CapacityReport>(&["capacity"], OBJECT),
    output::<api::CaseRow>(
        &["case open", "case list", "case show", "case approve", "case retry"],
        "A case has these fields, and `case list` prints an array of cases:",
    ),
    output::<api::UnreadAccountRow>(
        &["case show", "case approve", "case retry"],
        "It adds the array `unread_accounts`, whose objects have these fields:",
    ),
    output::<api::CertificateRow>(&["certificate list", "certificate renew"], ARRAY),
    output::<api::ClassRow>(&["class list"], ARRAY),
    output::<api::DeletedCardsReport>(&["contacts deleted"], OBJECT),
    output::<api::DkimReport>(&["dkim show"], OBJECT),
    output::<api::DomainRow>(&["domain list"], ARRAY),
    output::<api::ExpiryRuleRow>(&["expiry list"], ARRAY),
    output::<api::SeatGoalRow>(
        &["group resize"],
        "The goal, with those of these fields that were ever set:",
    ),
    output::<api::HoldChanged>(&["hold add", "hold release"], OBJECT),
    output::<api::HoldRow>(&["hold list"], ARRAY),
    output::<api::HoldReport>(
        &["hold show"],
        "An object with these fields, of which `more` is always false:",
    ),
    output::<api::ApplicationRow>(&["ldap application list"], ARRAY),
    output::<api::SyncOutcome>(
        &["ldap sync"],
        "An object with these fields, which lists at most 10,000 changes:",
    ),
    output::<api::MailboxRow>(&["mailbox list"], ARRAY),
    output::<api::mailing_lists::HeldReport>(&["mailing-list held"], OBJECT),
    output::<api::mailing_lists::ListSummary>(&["mailing-list list"], ARRAY),
    output::<api::mailing_lists::MemberRow>(&["mailing-list member list"], ARRAY),
    output::<api::mailing_lists::ListRow>(&["mailing-list show"], OBJECT),
    output::<api::OldServerRow>(&["migrate server"], "Without arguments, an object with these fields:"),
    output::<api::MigrationRow>(&["migrate status"], ARRAY),
    output::<api::PosixSettingsRow>(&["posix show", "posix set"], OBJECT),
    output::<api::IncomingReports>(
        &["reports dmarc", "reports tls"],
        "An object with these fields, of which reporters, sources and failures need a DOMAIN, and `more` is always false:",
    ),
    output::<api::SuppressionRow>(&["reports suppressed"], ARRAY),
    output::<api::DomainLimitsRow>(&["role limits"], ARRAY),
    output::<api::RoleRow>(&["role list"], ARRAY),
    output::<api::RoomRow>(&["room list"], ARRAY),
    output::<api::SharedAccountRow>(&["shared list"], ARRAY),
    output::<api::SharesReport>(
        &["shared show"],
        "An object with these fields, in which `rights` are the letters of RFC 4314:",
    ),
    output::<api::ShelfProbeReport>(&["shelf probe"], OBJECT),
    output::<api::ShelfReport>(&["shelf show", "shelf explain"], OBJECT),
    output::<api::ScriptsReport>(&["sieve list"], OBJECT),
    output::<api::SiteProgress>(&["site standby", "site switch"], OBJECT),
    output::<api::SubscriptionRow>(&["spam-rule subscriptions"], ARRAY),
    output::<api::TokenRow>(&["token list"], ARRAY),
];
