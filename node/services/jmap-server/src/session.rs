//! The Session resource (RFC 8620 2), with the capabilities.

use jmap_wire::limits::{JMAP_CALLS_MAX, JMAP_GET_OBJECTS_MAX, JMAP_REQUEST_BYTES_MAX, JMAP_SET_OBJECTS_MAX};
use jmap_wire::{COLLATION, Problem, UtcDate, into_object};
use mail_model::limits::{SCRIPT_BYTES_MAX, SCRIPT_NAME_BYTES_MAX};
use mail_model::{DEPTH_MAX, GroupId, Level, Rights, SendRight};
use mailstore::limits::{MAILBOXES_PER_EMAIL, SCRIPTS_PER_ACCOUNT};
use people_book::PeopleBook;
use serde_json::{Value, json};

use crate::call::PEOPLE_ACCOUNT;
use crate::capability::{
    self, AVAILABILITY, CALENDARS, CALENDARS_PARSE, CONTACTS, CORE, EXTENSIONS, MAIL, MAIL_SHARE, MDN, PRINCIPALS,
    PRINCIPALS_OWNER, QUOTA, SIEVE, SNOOZE, SUBMISSION, VACATION, WEB_PUSH_VAPID,
};
use crate::error::Result;
use crate::limits::{
    JMAP_CONCURRENT_REQUESTS_MAX, JMAP_CONCURRENT_UPLOADS_MAX, JMAP_EVENT_PERIOD_DAYS_MAX, JMAP_MAILBOX_NAME_BYTES_MAX,
    JMAP_SEND_DELAY_MAX,
};
use crate::listed_accounts::{ListedAccount, Refresh};
use crate::{Jmap, User, account_id, email, state};

/// 9999-12-30, the last day that every time zone can show.
const LAST_DAY: UtcDate = UtcDate(253_402_128_000);

/// The URLs and URL templates of the endpoints.
pub struct Urls {
    /// `apiUrl`.
    pub api: String,
    /// `downloadUrl`.
    pub download: String,
    /// `uploadUrl`.
    pub upload: String,
    /// `eventSourceUrl`.
    pub event_source: String,
}

impl Jmap {
    /// The Session object.
    ///
    /// # Errors
    /// When the account's group is below the level of JMAP, or the directory does not answer.
    pub async fn session(&self, user: &User, urls: &Urls) -> Result<Value, Problem> {
        self.account_of(user)?;
        let shared = self.listed_accounts(user, Refresh::All).await?;
        let mut session = self.session_without_urls(user);
        if self.has_sharing(user) {
            (session["capabilities"][PRINCIPALS], session["capabilities"][MAIL_SHARE]) = (json!({}), json!({}));
            for capability in [PRINCIPALS, MAIL_SHARE] {
                session["primaryAccounts"][capability] = user.account_id().into();
            }
        }
        if self.has_snooze(user.group) {
            session["capabilities"][SNOOZE] = json!({});
            session["primaryAccounts"][SNOOZE] = user.account_id().into();
        }
        for listed in &shared {
            session["accounts"][account_id(listed.standing.owner)] = self.shared_account_object(user, listed);
        }
        if self.has_contacts(user) {
            self.add_contacts(user, &mut session);
        }
        for capability in self.calendar_capabilities(user) {
            session["capabilities"][capability] = json!({});
            session["primaryAccounts"][capability] = user.account_id().into();
        }
        if let Some(key) = self.vapid_key(user) {
            session["capabilities"][WEB_PUSH_VAPID] = json!({"applicationServerKey": key});
        }
        session["state"] = self.session_state(user, Some(&shared)).into();
        for (name, url) in [
            ("apiUrl", &urls.api),
            ("downloadUrl", &urls.download),
            ("uploadUrl", &urls.upload),
            ("eventSourceUrl", &urls.event_source),
        ] {
            session[name] = url.as_str().into();
        }
        Ok(session)
    }

    /// The URLs depend only on the name by which a client knows the service, so the state leaves them out. `shared` is `None` if
    /// they could not be read.
    pub(crate) fn session_state(&self, user: &User, shared: Option<&[ListedAccount]>) -> String {
        let (release, size) = (env!("CARGO_PKG_VERSION"), self.upload_bytes_max());
        let contacts = (self.has_contacts(user), self.people_for(user).map(PeopleBook::title));
        let calendars = (
            self.has_calendars(user),
            self.delivery.settings.has_calendar_subscriptions,
        );
        let language = self.sieve_language(user.group);
        let shown = |listed: &ListedAccount| {
            let it = &listed.standing;
            let abilities = (it.rights, it.send, listed.is_read_only, self.has_snooze(it.group));
            let has_calendars = self.delivery.store.supports_calendars(it.group);
            (it.owner, it.address.quoted(), abilities, has_calendars)
        };
        let sharing = (
            self.has_sharing(user),
            shared.map(|all| Vec::from_iter(all.iter().map(shown))),
        );
        let vapid_key = self.vapid_key(user).unwrap_or_default();
        state::digest(format!(
            "{release} {size} {} {} {contacts:?} {calendars:?} {language:?}{vapid_key} {sharing:?} {}",
            user.account,
            user.address,
            self.has_snooze(user.group)
        ))
    }

    /// Whether `user` can share, and has principals.
    pub(crate) fn has_sharing(&self, user: &User) -> bool {
        self.delivery.directory.has_sharing() && self.delivery.store.level(user.group) >= Level::SHARING
    }

    /// Whether the accounts of a group can snooze mail.
    fn has_snooze(&self, group: GroupId) -> bool {
        self.delivery.store.level(group) >= Level::SNOOZE
    }

    /// The Account object of the user's own account.
    pub(crate) fn own_account_object(&self, user: &User) -> Value {
        let (id, mut capabilities) = (
            user.account_id(),
            self.account_capabilities(user, user.group, Rights::ALL),
        );
        if self.has_sharing(user) {
            capabilities[MAIL_SHARE] = json!({});
            capabilities[PRINCIPALS] = json!({"currentUserPrincipalId": id});
            capabilities[PRINCIPALS_OWNER] = json!({"accountIdForPrincipal": id, "principalId": id});
        }
        if self.calendar_capabilities(user).contains(&AVAILABILITY) {
            capabilities[AVAILABILITY] = json!({"maxAvailabilityDuration": format!("P{JMAP_EVENT_PERIOD_DAYS_MAX}D")});
        }
        json!({
            "name": user.address.to_string(),
            "isPersonal": true,
            "isReadOnly": false,
            "accountCapabilities": capabilities,
        })
    }

    /// The Account object of another account.
    pub(crate) fn shared_account_object(&self, user: &User, listed: &ListedAccount) -> Value {
        let standing = &listed.standing;
        let mut capabilities = self.account_capabilities(user, standing.group, standing.rights);
        capabilities[MAIL_SHARE] = json!({});
        capabilities[PRINCIPALS_OWNER] =
            json!({"accountIdForPrincipal": user.account_id(), "principalId": account_id(standing.owner)});
        let send_right = match standing.send {
            SendRight::None => "none",
            SendRight::OnBehalf => "onBehalf",
            SendRight::As => "as",
        };
        capabilities[EXTENSIONS] =
            json!({"sendRight": send_right, "isWholeAccount": standing.rights.contains(Rights::PRESET_READ)});
        let mut capabilities = into_object(capabilities);
        capabilities.retain(|name, _| capability::is_offered(name, standing.rights, standing.send));
        json!({
            "name": standing.address.to_string(),
            "isPersonal": false,
            "isReadOnly": listed.is_read_only,
            "accountCapabilities": capabilities,
        })
    }

    /// The capabilities that a request of `user` can name.
    pub(crate) fn capabilities(&self, user: &User) -> Vec<&'static str> {
        let mut capabilities = vec![CORE, MAIL, SUBMISSION, MDN, VACATION, QUOTA, SIEVE, EXTENSIONS];
        capabilities.extend(self.has_contacts(user).then_some(CONTACTS));
        capabilities.extend(self.calendar_capabilities(user));
        capabilities.extend(self.has_snooze(user.group).then_some(SNOOZE));
        capabilities.extend(self.vapid_key(user).map(|_| WEB_PUSH_VAPID));
        if self.has_sharing(user) {
            capabilities.extend([PRINCIPALS, PRINCIPALS_OWNER, MAIL_SHARE]);
        }
        capabilities
    }

    fn calendar_capabilities(&self, user: &User) -> Vec<&'static str> {
        let mut capabilities = vec![CALENDARS_PARSE];
        if self.has_calendars(user) {
            capabilities.push(CALENDARS);
            capabilities.extend(self.has_sharing(user).then_some(AVAILABILITY));
        }
        capabilities
    }

    fn add_contacts(&self, user: &User, session: &mut Value) {
        session["capabilities"][CONTACTS] = json!({});
        session["primaryAccounts"][CONTACTS] = user.account_id().into();
        if let Some(people) = self.people_for(user) {
            session["accounts"][PEOPLE_ACCOUNT] = json!({
                "name": people.title(),
                "isPersonal": false,
                "isReadOnly": true,
                "accountCapabilities": {CONTACTS: contacts_capability(false)},
            });
        }
    }

    /// `maxSizeUpload`: any message that the site accepts can be imported.
    #[must_use]
    pub fn upload_bytes_max(&self) -> u64 {
        self.delivery.settings.message_bytes_max
    }

    /// `maxSizeAttachmentsPerEmail`. Base64 and its line ends make four bytes of three, and some more.
    pub(crate) fn attachment_bytes_max(&self) -> u64 {
        self.upload_bytes_max() / 10 * 7
    }

    fn session_without_urls(&self, user: &User) -> Value {
        let (id, name) = (user.account_id(), user.address.to_string());
        let core = json!({
            "maxSizeUpload": self.upload_bytes_max(),
            "maxConcurrentUpload": JMAP_CONCURRENT_UPLOADS_MAX,
            "maxSizeRequest": JMAP_REQUEST_BYTES_MAX,
            "maxConcurrentRequests": JMAP_CONCURRENT_REQUESTS_MAX,
            "maxCallsInRequest": JMAP_CALLS_MAX,
            "maxObjectsInGet": JMAP_GET_OBJECTS_MAX,
            "maxObjectsInSet": JMAP_SET_OBJECTS_MAX,
            "collationAlgorithms": [COLLATION],
        });
        let sieve = json!({"implementation": concat!("Holdfast ", env!("CARGO_PKG_VERSION"))});
        json!({
            "capabilities": {
                CORE: core, MAIL: {}, SUBMISSION: {}, MDN: {}, VACATION: {}, QUOTA: {}, SIEVE: sieve, EXTENSIONS: {},
            },
            "accounts": {&id: self.own_account_object(user)},
            "primaryAccounts": {
                MAIL: id, SUBMISSION: id, MDN: id, VACATION: id, QUOTA: id, SIEVE: id, EXTENSIONS: id,
            },
            "username": name,
        })
    }

    fn sieve_language(&self, group: GroupId) -> sieve::Language {
        self.delivery.filters.language(self.delivery.store.level(group))
    }

    /// `group` is that of the account, and `rights` are those of `user` on all of it.
    fn account_capabilities(&self, user: &User, group: GroupId, rights: Rights) -> Value {
        let language = self.sieve_language(group);
        let delay_max = JMAP_SEND_DELAY_MAX.as_secs();
        let may_create = rights.contains(Rights::PRESET_READ | Rights::CREATE);
        let mut capabilities = json!({
            CORE: {},
            MAIL: {
                "maxMailboxesPerEmail": MAILBOXES_PER_EMAIL,
                "maxMailboxDepth": DEPTH_MAX,
                "maxSizeMailboxName": JMAP_MAILBOX_NAME_BYTES_MAX,
                "maxSizeAttachmentsPerEmail": self.attachment_bytes_max(),
                "emailQuerySortOptions": email::SORT_OPTIONS,
                "mayCreateTopLevelMailbox": may_create,
            },
            SUBMISSION: {
                "maxDelayedSend": delay_max,
                "submissionExtensions": {
                    "FUTURERELEASE": [delay_max.to_string(), Value::from(LAST_DAY)],
                    "SIZE": [self.upload_bytes_max().to_string()],
                },
            },
            MDN: {},
            VACATION: {},
            QUOTA: {},
            EXTENSIONS: {},
            CALENDARS_PARSE: {},
            SIEVE: {
                "maxSizeScriptName": SCRIPT_NAME_BYTES_MAX,
                "maxSizeScript": SCRIPT_BYTES_MAX,
                "maxNumberScripts": SCRIPTS_PER_ACCOUNT,
                "maxNumberRedirects": sieve::limits::REDIRECTS_MAX,
                "sieveExtensions": Vec::from_iter(sieve::capabilities(language)),
                "notificationMethods": sieve::notification_methods(language),
                "externalLists": null,
            },
        });
        if self.has_contacts(user) {
            capabilities[CONTACTS] = contacts_capability(may_create);
        }
        if self.has_calendars(user) && self.delivery.store.supports_calendars(group) {
            let may_subscribe =
                self.delivery.settings.has_calendar_subscriptions && rights.contains(Rights::PRESET_MANAGE);
            capabilities[CALENDARS] = calendars_capability(may_create, may_subscribe);
        }
        if self.has_snooze(user.group) && self.has_snooze(group) {
            capabilities[SNOOZE] = json!({});
        }
        capabilities
    }
}

fn contacts_capability(may_create: bool) -> Value {
    json!({"maxAddressBooksPerCard": 1, "mayCreateAddressBook": may_create})
}

fn calendars_capability(may_create: bool, may_subscribe: bool) -> Value {
    json!({
        "maxCalendarsPerEvent": 1,
        "minDateTime": "0001-01-01T00:00:00Z",
        "maxDateTime": Value::from(LAST_DAY),
        "maxExpandedQueryDuration": format!("P{JMAP_EVENT_PERIOD_DAYS_MAX}D"),
        "maxParticipantsPerEvent": null,
        "mayCreateCalendar": may_create,
        "holdfast.invalid:maySubscribe": may_subscribe,
    })
}
