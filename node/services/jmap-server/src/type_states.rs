//! The state of each data type, which both kinds of push announce (RFC 8620 7.1).

use cluster_directory::{Directory, Read};
use mailstore::Account;
use mailstore::front::Freshness;
use mailstore::query::AccountStates;
use mailstore::record::{DataKind, TypeStates};

use crate::capability::{self, CALENDARS, CONTACTS, MAIL, PRINCIPALS, QUOTA, SIEVE, SUBMISSION, VACATION};
use crate::error::Result;
use crate::identity::Defaults;
use crate::view::View;
use crate::{quota, state};

/// The type whose state changes when new mail arrives (RFC 8621 1.5).
pub(crate) const EMAIL_DELIVERY: &str = "EmailDelivery";

/// The types that have a state, each with its capability, in the order of [`Snapshot::read`].
pub(crate) const TYPES: [(&str, &str); 14] = [
    ("Mailbox", MAIL),
    ("Thread", MAIL),
    ("Email", MAIL),
    (EMAIL_DELIVERY, MAIL),
    ("EmailSubmission", SUBMISSION),
    ("Identity", SUBMISSION),
    ("VacationResponse", VACATION),
    ("SieveScript", SIEVE),
    ("Quota", QUOTA),
    ("AddressBook", CONTACTS),
    ("ContactCard", CONTACTS),
    ("Calendar", CALENDARS),
    ("CalendarEvent", CALENDARS),
    ("ShareNotification", PRINCIPALS),
];

/// What a login opens besides mail.
#[derive(Clone, Copy)]
pub(crate) struct Scopes {
    pub(crate) has_contacts: bool,
    pub(crate) has_calendars: bool,
}

/// An account at one moment, as the user of a handle sees it.
pub(crate) struct Snapshot {
    pub(crate) types: TypeStates,
    pub(crate) heads: AccountStates,
    pub(crate) view: View,
}

impl Snapshot {
    /// The states of what `scopes` does not open are left out.
    pub(crate) async fn read(
        directory: &Directory,
        account: &Account,
        scopes: Scopes,
        freshness: Freshness,
    ) -> Result<Self> {
        let heads = account.states_and_versions(freshness).await?;
        let mut view = View::without_versions(account, freshness).await?;
        view.versions = heads.versions;
        let identities = Defaults::of_account(directory, account, Read::Local).await?;
        let of_mail = |kind| view.format(kind).format(heads.log.state(kind));
        let of_contacts = |kind| view.format(kind).format(heads.contacts.unwrap_or_default().state(kind));
        let of_calendars = |kind| {
            view.format(kind)
                .format(heads.calendars.unwrap_or_default().state(kind))
        };
        let scripts = state::of_scripts(heads.quota.scripts_version.unwrap_or(0));
        let texts: [String; TYPES.len()] = [
            of_mail(DataKind::Mailbox),
            of_mail(DataKind::Thread),
            of_mail(DataKind::Email),
            of_mail(DataKind::Delivery),
            of_mail(DataKind::Submission),
            identities.state(heads.log.state(DataKind::Identity)),
            scripts.clone(),
            scripts,
            quota::state_of(&heads.quota),
            of_contacts(DataKind::Book),
            of_contacts(DataKind::Card),
            of_calendars(DataKind::Calendar),
            of_calendars(DataKind::CalendarEvent),
            state::of_notifications(heads.share_notifications.unwrap_or_default()),
        ];
        let is_offered = |capability: &str| match capability {
            CONTACTS => scopes.has_contacts,
            CALENDARS => scopes.has_calendars && account.calendars().is_supported(),
            PRINCIPALS => !account.is_shared() && account.supports_sharing(),
            _ => capability::is_offered(capability, view.rights.whole, view.rights.send),
        };
        let offered = TYPES.into_iter().zip(texts).filter(|((_, it), _)| is_offered(it));
        let types = offered.map(|((name, _), text)| (name.to_owned(), text)).collect();
        Ok(Self { types, heads, view })
    }
}

/// Reads the states of all types.
pub(crate) async fn read(
    directory: &Directory,
    account: &Account,
    scopes: Scopes,
    freshness: Freshness,
) -> Result<TypeStates> {
    Ok(Snapshot::read(directory, account, scopes, freshness).await?.types)
}

/// The states in `current` that differ from those in `known`.
pub(crate) fn changed(known: Option<&TypeStates>, current: &TypeStates) -> TypeStates {
    let mut changed = current.clone();
    changed.retain(|name, state| known.and_then(|known| known.get(name)) != Some(&*state));
    changed
}
