//! SETACL, DELETEACL, GETACL, LISTRIGHTS and MYRIGHTS (RFC 4314, section 3).
//!
//! | identifier | grantee |
//! |---|---|
//! | an address, or a local part in the owner's domain | that person |
//! | `$NAME` as in Dovecot, or `group:NAME` as in Cyrus | that team |
//! | `anyone`, `authenticated` | everybody who can log in |
//!
//! The owner's rights, and those of a share of the whole account, are *fixed*: GETACL shows them, LISTRIGHTS calls them always
//! granted, and a command that would take one away fails.

use std::collections::BTreeMap;

use cluster_directory::{Directory, Read};
use imap_wire::command::{AclAction, AclCommand, RightsChange};
use imap_wire::response::{Code, write_acl, write_list_rights, write_my_rights};
use mail_model::{Address, Grantee, Rights};
use mailbox::GrantError;
use mailstore::command::{GrantChange, GrantUpdate};
use mailstore::{Rejection, StoreError};
use node_base::clock::now_ms;

use super::ImapContext;
use super::error::Failure;
use super::handle::MailboxHandle;
use super::outcome::{CommandResult, Done};
use super::session::Session;

/// Who has access to one mailbox.
struct AccessList {
    /// The primary address of the owner.
    owner: Address,
    entries: BTreeMap<Grantee, Entry>,
}

struct Entry {
    identifier: String,
    fixed: Rights,
    granted: Rights,
}

impl Session {
    fn check_sharing(&self) -> Result<(), Failure> {
        if self.offers_sharing() {
            return Ok(());
        }
        let text = "ACL needs an upgrade of the server: holdfast upgrade finish";
        Err(Failure::no(Code::Cannot, text))
    }

    pub(super) async fn acl(&mut self, AclCommand { mailbox: path, action }: AclCommand) -> CommandResult {
        self.check_sharing()?;
        let mailbox = self.find_mailbox(&path).await?;
        let (context, out, encoding) = (&self.context, &mut self.channel.out, self.machine.encoding());
        match action {
            AclAction::MyRights => write_my_rights(out, &path, mailbox.info.rights(), encoding),
            AclAction::Get => {
                let entries = AccessList::read(context, &mailbox, Read::Local).await?.entries;
                let entries = entries.into_values().map(|it| (it.identifier, it.fixed | it.granted));
                write_acl(out, &path, &Vec::from_iter(entries), encoding);
            }
            AclAction::ListRights(identifier) => {
                let list = AccessList::read(context, &mailbox, Read::Local).await?;
                let grantee = grantee_of(&context.directory, &identifier, &list.owner).await?;
                let fixed = grantee.map_or(Rights::NONE, |grantee| list.fixed_rights(grantee));
                let optional = grantee.map_or(Rights::NONE, |_| Rights::ALL - fixed);
                write_list_rights(out, &path, &identifier, fixed, optional, encoding);
            }
            AclAction::Set(identifier, change) => {
                set_rights(context, &mailbox, &identifier, change).await?;
                return Ok(Done::new("stored"));
            }
        }
        Ok(Done::new("that is all"))
    }
}

impl AccessList {
    /// The store refuses a client without the right `a`.
    async fn read(context: &ImapContext, mailbox: &MailboxHandle, read: Read) -> Result<Self, Failure> {
        let MailboxHandle { account, info } = mailbox;
        let grants = context.access().grants(account, info.id.into()).await?;
        let record = context.directory.account(account.id(), Read::Local).await?;
        let owner = record.and_then(|record| record.addresses.into_iter().next());
        let mut list = Self {
            owner: owner.ok_or(StoreError::from(Rejection::NoSuchMailbox))?,
            entries: BTreeMap::new(),
        };
        let owner_name = list.owner.to_string();
        list.entry(Grantee::Account(account.id()), &owner_name).fixed = Rights::ALL;
        for given in context.directory.given_shares(account.id(), read).await? {
            if !given.share.rights.is_empty() && !given.share.is_expired(now_ms()) {
                list.entry(given.grantee, &given.grantee_name).fixed = given.share.rights;
            }
        }
        for grant in grants {
            list.entry(grant.grantee, &grant.name).granted = grant.rights;
        }
        Ok(list)
    }

    fn entry(&mut self, grantee: Grantee, name: &str) -> &mut Entry {
        self.entries.entry(grantee).or_insert_with(|| Entry {
            identifier: match grantee {
                Grantee::Account(_) => name.to_owned(),
                Grantee::Team(_) => format!("${name}"),
                Grantee::Everyone => "anyone".to_owned(),
            },
            fixed: Rights::NONE,
            granted: Rights::NONE,
        })
    }

    fn fixed_rights(&self, grantee: Grantee) -> Rights {
        self.entries.get(&grantee).map_or(Rights::NONE, |entry| entry.fixed)
    }
}

async fn set_rights(
    context: &ImapContext,
    mailbox: &MailboxHandle,
    identifier: &str,
    change: RightsChange,
) -> Result<(), Failure> {
    let list = AccessList::read(context, mailbox, Read::Fresh).await?;
    let Some(grantee) = grantee_of(&context.directory, identifier, &list.owner).await? else {
        let text = "no such person or team: name an address, $TEAM or anyone; there are no negative rights";
        return Err(Failure::no(Code::Cannot, text));
    };
    let (fixed, is_owner) = (
        list.fixed_rights(grantee),
        grantee == Grantee::Account(mailbox.account.id()),
    );
    // Clients send back what GETACL has shown. A copy of the fixed rights would outlast a reduction of the share.
    let (change, keeps_fixed) = match change {
        RightsChange::Replace(rights) => (GrantChange::Replace(rights - fixed), rights.contains(fixed)),
        RightsChange::Add(rights) => (GrantChange::Add(rights - fixed), true),
        RightsChange::Remove(rights) => (GrantChange::Remove(rights), !rights.intersects(fixed)),
    };
    match (keeps_fixed, is_owner) {
        (true, true) => return Ok(()),
        (true, false) => {}
        (false, true) => return Err(Failure::no(Code::Cannot, "the owner always has all rights")),
        (false, false) => {
            let text = format!("the rights {fixed} come from a share of the whole account: change or end that share");
            return Err(Failure::no(Code::Cannot, text));
        }
    }
    let (access, update) = (context.access(), GrantUpdate::of(grantee, change));
    match access
        .change_grants(&mailbox.account, mailbox.info.id.into(), update)
        .await
    {
        Ok(_) => Ok(()),
        Err(GrantError::Store(error)) => Err(error.into()),
        Err(error) => Err(Failure::no(Code::Cannot, error.to_string())),
    }
}

/// The grantee that an identifier names, if there is one.
async fn grantee_of(directory: &Directory, identifier: &str, owner: &Address) -> Result<Option<Grantee>, Failure> {
    if matches!(identifier, "anyone" | "authenticated") {
        return Ok(Some(Grantee::Everyone));
    }
    let address = if identifier.contains('@') {
        Address::new(identifier)
    } else {
        Address::of(identifier, owner.domain().clone())
    };
    if let Ok(address) = address
        && let Some(account) = directory.account_of(&address, Read::Fresh).await?
    {
        return Ok(Some(Grantee::Account(account)));
    }
    let Some(name) = identifier
        .strip_prefix('$')
        .or_else(|| identifier.strip_prefix("group:"))
    else {
        return Ok(None);
    };
    // Roundcube appends the user's domain to every identifier without one.
    let without_domain = name.rsplit_once('@').map(|(name, _)| name);
    for name in [Some(name), without_domain].into_iter().flatten() {
        if let Some(found) = directory.team(name, Read::Fresh).await? {
            return Ok(Some(Grantee::Team(found.team.uuid)));
        }
    }
    Ok(None)
}
