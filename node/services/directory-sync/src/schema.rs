//! Which attributes a copy asks for, and how entries become people and groups. [`ldap_person`] says what the values mean. No I/O.
//!
//! Invariant: a value that cannot be used is reported as a flaw, and the rest of its entry is copied. So a bad name never keeps a
//! person from being blocked.

use cluster_config::{LdapSourceConfig, SourceKind, new_address};
use cluster_directory::limits::{ENTRY_NAME_BYTES_MAX, SSH_KEY_BYTES_MAX, SSH_KEYS_MAX};
use cluster_directory::text::{InvalidText, checked_text, entry_name, passwd_field, passwd_path};
use cluster_directory::{PersonChange, SourceEntry, SourceStatus};
use mail_model::{Address, Level};
use user_files::ldap_person::{self, LoginState, Names, PasswordChange, PosixAccount, Text};
use uuid::Uuid;

use crate::entry::{Entry, range_of};

/// An `entryUUID` or `objectGUID`, in the byte order of its text form.
pub(crate) type SourceId = [u8; 16];

#[derive(Debug)]
pub(crate) struct SourcePerson {
    /// Its addresses may be in any domain, and may repeat.
    pub(crate) entry: SourceEntry,
    /// A value that cannot be used is `None`.
    pub(crate) names: PersonChange,
    /// `None` if the numbers cannot be read, and `Some(None)` if the entry has none.
    pub(crate) posix: Option<Option<PosixAccount>>,
    /// The lines of the usable SSH keys.
    pub(crate) ssh_keys: Vec<String>,
    pub(crate) password: PasswordChange,
    /// See [`LoginState::entry_changed_ms`].
    pub(crate) entry_changed_ms: Option<u64>,
    pub(crate) flaws: Vec<String>,
}

#[derive(Debug)]
pub(crate) struct SourceGroup {
    pub(crate) id: SourceId,
    pub(crate) dn: String,
    pub(crate) name: Option<String>,
    pub(crate) description: Option<String>,
    /// Like [`SourcePerson::posix`].
    pub(crate) gid_number: Option<Option<u32>>,
    pub(crate) addresses: Vec<Address>,
    /// The people and groups of the snapshot that it lists.
    pub(crate) members: Vec<SourceId>,
    pub(crate) flaws: Vec<String>,
}

pub(crate) fn id_attribute(kind: SourceKind) -> &'static str {
    match kind {
        SourceKind::OpenLdap => "entryUUID",
        SourceKind::ActiveDirectory => "objectGUID",
    }
}

pub(crate) fn id(kind: SourceKind, entry: &Entry) -> Option<SourceId> {
    match kind {
        SourceKind::OpenLdap => {
            let id = Uuid::try_parse_ascii(entry.values(id_attribute(kind)).first()?);
            id.ok().map(Uuid::into_bytes)
        }
        SourceKind::ActiveDirectory => ldap_person::guid(entry),
    }
}

/// The filter for one entry. It is the only filter that is built from a value.
pub(crate) fn id_filter(kind: SourceKind, id: SourceId) -> String {
    let id = Uuid::from_bytes(id);
    let value = match kind {
        SourceKind::OpenLdap => id.to_string(),
        SourceKind::ActiveDirectory => id.to_bytes_le().map(|byte| format!("\\{byte:02x}")).concat(),
    };
    format!("({}={value})", id_attribute(kind))
}

/// The attributes that [`person`] reads at this level of the cluster.
pub(crate) fn person_attributes(config: &LdapSourceConfig, level: Level) -> Vec<String> {
    let state: &[&str] = match config.kind {
        // A node of an older release would unblock the people whom the further attributes block.
        SourceKind::OpenLdap if level < Level::SOURCE_STOPS => &["pwdChangedTime", "pwdAccountLockedTime"],
        SourceKind::OpenLdap => &[
            "pwdChangedTime",
            "pwdAccountLockedTime",
            "pwdStartTime",
            "pwdEndTime",
            "shadowExpire",
            "nsAccountLock",
        ],
        SourceKind::ActiveDirectory => &[
            "pwdLastSet",
            "userAccountControl",
            "accountExpires",
            "whenChanged",
            "msExchHideFromAddressLists",
        ],
    };
    let mut names: Vec<&str> = Names::attributes();
    names.extend(state);
    if level >= Level::POSIX_ACCOUNTS {
        names.extend(PosixAccount::attributes());
    }
    names.push(config.uid_attribute.as_str());
    with_id_and_addresses(config, &names)
}

/// The attributes that explain the answer to a bind: the time of the password, and a lockout.
pub(crate) fn bind_attributes(kind: SourceKind) -> &'static [&'static str] {
    match kind {
        SourceKind::OpenLdap => &[
            "pwdChangedTime",
            "pwdAccountLockedTime",
            "pwdAccountTmpLockoutEnd",
            "accountUnlockTime",
        ],
        SourceKind::ActiveDirectory => &[
            "pwdLastSet",
            "userAccountControl",
            "lockoutTime",
            "msDS-User-Account-Control-Computed",
        ],
    }
}

/// The time of a password change, unless it is far in the future, where it would hide all later changes.
pub(crate) fn changed_ms(password: PasswordChange, now_ms: u64) -> Option<u64> {
    match password {
        PasswordChange::At(changed_ms) if changed_ms < now_ms + 86_400_000 => Some(changed_ms),
        _ => None,
    }
}

/// The attributes that [`group`] reads, and those with members.
pub(crate) fn group_attributes(config: &LdapSourceConfig, level: Level) -> Vec<String> {
    let member = match config.kind {
        SourceKind::OpenLdap => "member".to_owned(),
        SourceKind::ActiveDirectory => range_of("member", 0),
    };
    let mut names = vec!["cn", "description", member.as_str(), "uniqueMember", "memberUid"];
    names.extend((level >= Level::POSIX_ACCOUNTS).then_some("gidNumber"));
    with_id_and_addresses(config, &names)
}

fn with_id_and_addresses(config: &LdapSourceConfig, names: &[&str]) -> Vec<String> {
    let mut all = config.address_attributes.clone();
    all.push(id_attribute(config.kind).to_owned());
    all.extend(names.iter().copied().map(str::to_owned));
    all
}

pub(crate) fn person(config: &LdapSourceConfig, id: SourceId, entry: &Entry, now_ms: u64) -> SourcePerson {
    let mut fields = Fields::new(entry);
    let (found, login) = (Names::read(entry), LoginState::read(entry));
    let names = PersonChange {
        uuid: id,
        requires_uuid: false,
        uid: fields.uid(&config.uid_attribute),
        name: fields.checked("name", found.name),
        given_name: fields.checked("given name", found.given_name),
        surname: fields.checked("surname", found.surname),
        phone: fields.checked("phone", found.phone),
        room: fields.checked("room", found.room),
        department: fields.checked("department", found.department),
        is_hidden: found
            .hidden
            .ok()
            .flatten()
            .map(|text| text.eq_ignore_ascii_case("true")),
        posix: None,
    };
    if config.kind == SourceKind::ActiveDirectory && entry.values("userAccountControl").is_empty() {
        let flaw = "bind_dn sees no userAccountControl, so a disabled person is not blocked here";
        fields.flaws.push(flaw.to_owned());
    }
    let entry = SourceEntry {
        id,
        dn: entry.dn.clone(),
        addresses: fields.addresses(&config.address_attributes),
        password_changed_ms: changed_ms(login.password, now_ms),
        status: if login.blocks_login(now_ms) {
            SourceStatus::Blocked
        } else {
            SourceStatus::Active
        },
        is_missing: false,
        reset_ms: None,
    };
    SourcePerson {
        entry,
        names,
        posix: fields.posix(),
        ssh_keys: fields.ssh_keys(),
        password: login.password,
        entry_changed_ms: login.entry_changed_ms,
        flaws: [fields.flaws, login.flaws].concat(),
    }
}

/// Returns the group without its members.
pub(crate) fn group(config: &LdapSourceConfig, id: SourceId, entry: &Entry) -> SourceGroup {
    let mut fields = Fields::new(entry);
    SourceGroup {
        id,
        dn: entry.dn.clone(),
        name: fields.team_name(),
        description: fields.text("description", &["description"]),
        gid_number: ldap_person::gid_number(entry).map_or_else(|flaw| fields.flaw(flaw), Some),
        addresses: fields.addresses(&config.address_attributes),
        members: Vec::new(),
        flaws: fields.flaws,
    }
}

/// Reads the texts and addresses of one entry, and collects their flaws.
struct Fields<'a> {
    entry: &'a Entry,
    flaws: Vec<String>,
}

impl<'a> Fields<'a> {
    fn new(entry: &'a Entry) -> Self {
        let flaws = Vec::new();
        Self { entry, flaws }
    }

    fn flaw<T>(&mut self, flaw: String) -> Option<T> {
        self.flaws.push(flaw);
        None
    }

    fn accepted(&mut self, text: Result<String, InvalidText>) -> Option<String> {
        text.map_or_else(|error| self.flaw(error.to_string()), Some)
    }

    /// An absent attribute is an empty text.
    fn checked(&mut self, what: &str, text: Text) -> Option<String> {
        match text.map(|text| checked_text(what, &text.unwrap_or_default())) {
            Ok(Ok(text)) => Some(text),
            Ok(Err(error)) => self.flaw(error.to_string()),
            Err(error) => self.flaw(error),
        }
    }

    fn text(&mut self, what: &str, attributes: &[&str]) -> Option<String> {
        self.checked(what, ldap_person::text(self.entry, attributes))
    }

    fn uid(&mut self, attribute: &str) -> Option<String> {
        let uid = self.text("uid", &[attribute]).filter(|uid| !uid.is_empty())?;
        if uid.contains(char::is_whitespace) {
            self.flaw(format!("the uid {uid:?} contains blanks"))
        } else {
            Some(uid)
        }
    }

    fn posix(&mut self) -> Option<Option<PosixAccount>> {
        let mut posix = PosixAccount::read(self.entry).map_or_else(|flaw| self.flaw(flaw), Some)?;
        if let Some(PosixAccount { home, shell, gecos, .. }) = &mut posix {
            *home = home.take().and_then(|text| self.accepted(passwd_path("home", &text)));
            // The default shell might let in somebody whom this value was meant to keep out.
            let no_login = || "/bin/false".to_owned();
            *shell = shell
                .take()
                .map(|text| self.accepted(passwd_path("shell", &text)).unwrap_or_else(no_login));
            *gecos = self.accepted(passwd_field("gecos", &gecos.take().unwrap_or_default()));
        }
        Some(posix)
    }

    fn ssh_keys(&mut self) -> Vec<String> {
        let mut lines = Vec::new();
        for key in ldap_person::ssh_keys(self.entry) {
            match key {
                Ok(key) if key.line.len() <= SSH_KEY_BYTES_MAX => lines.push(key.line),
                Ok(_) => self
                    .flaws
                    .push(format!("an SSH key has more than {SSH_KEY_BYTES_MAX} bytes")),
                Err(flaw) => self.flaws.push(flaw),
            }
        }
        if lines.len() > SSH_KEYS_MAX {
            self.flaws
                .push(format!("only {SSH_KEYS_MAX} of its SSH keys are copied"));
            lines.truncate(SSH_KEYS_MAX);
        }
        lines
    }

    fn team_name(&mut self) -> Option<String> {
        let name = entry_name(&self.text("name", &["cn"])?).ok()?;
        if (1..=ENTRY_NAME_BYTES_MAX).contains(&name.len()) {
            Some(name)
        } else {
            self.flaw(format!("the cn does not have 1 to {ENTRY_NAME_BYTES_MAX} bytes"))
        }
    }

    /// The primary address comes first.
    fn addresses(&mut self, attributes: &[String]) -> Vec<Address> {
        let mut addresses = Vec::new();
        for found in ldap_person::addresses(self.entry, attributes) {
            match found.map(|found| (new_address(&found.text), found.is_marked_primary)) {
                Ok((Ok(address), true)) => addresses.insert(0, address),
                Ok((Ok(address), false)) => addresses.push(address),
                Ok((Err(error), _)) => self.flaws.push(error.to_string()),
                Err(error) => self.flaws.push(error),
            }
        }
        addresses
    }
}
