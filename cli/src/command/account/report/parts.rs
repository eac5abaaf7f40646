//! The parts of a report, and how each is gathered.

use admin_api::mailing_lists::ListLists;
use admin_api::{
    AccountRow, FindMessages, GetAccountItems, ListRules, ListScripts, MessageFilter, MessageRow, ReadPersonalData,
};
use cluster_config::limits::SEARCHED_ACCOUNTS_PER_CALL;
use mail_model::Address;
use mail_transfer::{ExportFormat, Progress};
use serde::Serialize;

use super::files::{ReportDir, Written};
use super::{deleted, logs};
use crate::admin_client::AdminClient;
use crate::command::export::export_account;
use crate::command::transfer::accounts::Person;

#[derive(Clone, Copy)]
pub(super) enum Part {
    ClientData,
    Account,
    Items,
    Settings,
    SpamRules,
    Mail,
    DeletedMail,
    DeletedCards,
    DeletedEvents,
    ListPosts,
    DeliveryLog,
    Events,
    Audit,
}

/// Each part with its path and its description. The call for the first one records the report in the event log.
pub(super) const PARTS: [(Part, &str, &str); 13] = [
    (
        Part::ClientData,
        "identities-and-submissions.json",
        "sender identities with their signatures, preferences, snooze times, and the envelopes of mail sent by webmail or JMAP",
    ),
    (
        Part::Account,
        "account.json",
        "addresses, names, contact details, quota and last login",
    ),
    (
        Part::Items,
        "items.json",
        "all that belongs to the account: credentials, sessions, forwarding, aliases, teams, shares, roles, waiting mail",
    ),
    (
        Part::Settings,
        "settings.json",
        "the vacation reply, the forwarding of the account page, and the names of the Sieve scripts",
    ),
    (
        Part::SpamRules,
        "spam-rules.json",
        "personal rules that allow or deny senders",
    ),
    (
        Part::Mail,
        "mail",
        "all folders as a Maildir, with the Sieve scripts in sieve, the address books in contacts, and calendars",
    ),
    (
        Part::DeletedMail,
        "deleted-mail",
        "deleted messages that are retained for undelete; messages.json has their folders and times",
    ),
    (
        Part::DeletedCards,
        "deleted-cards.json",
        "deleted cards that are retained for undelete",
    ),
    (
        Part::DeletedEvents,
        "deleted-calendar-events.json",
        "deleted events and tasks that are retained for undelete",
    ),
    (
        Part::ListPosts,
        "list-posts.json",
        "the posts from the account's addresses that mailing lists have archived or hold",
    ),
    (
        Part::DeliveryLog,
        "delivery-log.json",
        "the rows of each node's delivery log about mail from or to the account",
    ),
    (
        Part::Events,
        "events.json",
        "the events of the cluster's journal that name the account",
    ),
    (
        Part::Audit,
        "audit.json",
        "the records of the audit log about the account: who has changed it, or read its data",
    ),
];

impl Part {
    /// Writes the part to `path` in `dir`.
    pub(super) async fn write(
        self,
        client: &AdminClient,
        (address, account): (&Address, &AccountRow),
        dir: &ReportDir,
        path: &str,
    ) -> anyhow::Result<Written> {
        let name = address.to_string();
        match self {
            Self::ClientData => dir.write_json(
                path,
                &client.call_with_retries(&ReadPersonalData { address: name }).await?,
            ),
            Self::Account => dir.write_json(path, account),
            Self::Items => {
                let mut reply = client.call_with_retries(&GetAccountItems { address: name }).await?;
                // The report goes to the owner, who must not learn of a hold.
                reply.items.retain(|item| item.kind != "hold");
                let missing = reply
                    .missing_kinds
                    .iter()
                    .map(|kind| format!("{}: {}", kind.kind, kind.error));
                Ok(Written {
                    missing: missing.collect(),
                    ..dir.write_list(path, &reply.items)?
                })
            }
            Self::Settings => dir.write_json(path, &client.call_with_retries(&ListScripts { account: name }).await?),
            Self::SpamRules => dir.write_list(path, &client.call_with_retries(&ListRules::OfAccount(name)).await?),
            Self::Mail => write_mail(client, address, &dir.create_child(path)?).await,
            Self::DeletedMail => deleted::write_mail(client, &name, &dir.create_child(path)?).await,
            Self::DeletedCards => dir.write_list(path, &deleted::fetch_cards(client, &name).await?),
            Self::DeletedEvents => dir.write_list(path, &deleted::fetch_events(client, &name).await?),
            Self::ListPosts => {
                let (posts, missing) = find_posts(client, account).await?;
                // Imported posts are older than their author's account, too.
                let is_older = |post: &&Post| i128::from(post.message.arrived_ms) < i128::from(account.created_ms);
                let older = posts.iter().filter(is_older).count();
                let note = format!(
                    "posts that are older than the account, and may be those of an earlier owner of its address: {older}"
                );
                let notes = Vec::from_iter((older > 0).then_some(note));
                Ok(Written {
                    notes,
                    missing,
                    ..dir.write_list(path, &posts)?
                })
            }
            Self::DeliveryLog => logs::write_deliveries(client, account, dir, path).await,
            Self::Events => logs::write_events(client, account, dir, path).await,
            Self::Audit => dir.write_list(path, &logs::fetch_audit_records(client, account).await?),
        }
    }
}

async fn write_mail(client: &AdminClient, address: &Address, dir: &ReportDir) -> anyhow::Result<Written> {
    let (person, progress) = (Person::from(address.clone()), Progress::default());
    let export = export_account(client, &person, (dir.path(), ExportFormat::Maildir), &progress);
    let report = Box::pin(export).await?;
    let count = Some(report.sum(|folder| folder.messages));
    let more = report.missing_count.saturating_sub(report.missing.len() as u64);
    let (notes, mut missing) = (report.notes, report.missing);
    missing.extend((more > 0).then(|| format!("and {more} more")));
    Ok(Written { count, notes, missing })
}

#[derive(Serialize)]
struct Post {
    list: String,
    #[serde(flatten)]
    message: MessageRow,
}

/// Searches all mailing lists for each address of the account. Also returns the failures.
async fn find_posts(client: &AdminClient, account: &AccountRow) -> anyhow::Result<(Vec<Post>, Vec<String>)> {
    let lists = client.call_with_retries(&ListLists::default()).await?;
    let (mut posts, mut failures) = (Vec::new(), Vec::new());
    for address in &account.addresses {
        let (mut rest, mut resume) = (&lists[..], None);
        while !rest.is_empty() {
            let batch = rest.iter().take(SEARCHED_ACCOUNTS_PER_CALL);
            let call = FindMessages {
                filter: MessageFilter {
                    from: Some(address.clone()),
                    ..MessageFilter::default()
                },
                addresses: batch.map(|list| list.address.clone()).collect(),
                resume,
            };
            let found = client.call_with_retries(&call).await?;
            let finished = found.accounts.len().saturating_sub(found.resume.is_some().into());
            for (list, searched) in call.addresses.iter().zip(found.accounts) {
                failures.extend(searched.error.map(|error| format!("{list}: {error}")));
                let post = |message| Post {
                    list: list.clone(),
                    message,
                };
                posts.extend(searched.messages.into_iter().map(post));
            }
            (rest, resume) = (rest.get(finished..).unwrap_or_default(), found.resume);
        }
    }
    Ok((posts, failures))
}
