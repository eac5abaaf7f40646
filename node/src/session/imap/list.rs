//! LIST (RFC 3501, section 6.3.8; CHILDREN, RFC 3348; SPECIAL-USE, RFC 6154). Levels of the hierarchy that hold no
//! messages are mailboxes here too, with `\Noselect`, so that each name that `%` can match is in the list.

use imap_wire::command::{ListCommand, ListTarget};
use imap_wire::response::{ListAttribute, write_list, write_separator};
use mail_model::MailboxName;
use mailstore::front::Freshness;
use mailstore::query::{MailboxInfo, MailboxList};
use tokio::task::yield_now;

use super::limits::NAMES_PER_TURN;
use super::outcome::{CommandResult, Done};
use super::session::Session;

impl Session {
    pub(super) async fn list(&mut self, command: ListCommand) -> CommandResult {
        let ListTarget::Matching(pattern) = command.target else {
            write_separator(&mut self.channel.out, "LIST");
            return Ok(Done::new("that is all"));
        };
        let all = self.account()?.list(Freshness::Latest).await?;
        let is_wanted = |info: &&MailboxInfo| !command.only_special || all.uses_of(info).next().is_some();
        for (at, info) in all.mailboxes.iter().filter(is_wanted).enumerate() {
            if at.is_multiple_of(NAMES_PER_TURN) {
                yield_now().await;
            }
            if pattern.matches(&info.name)
                && let Ok(name) = MailboxName::new(&info.name)
            {
                write_list(
                    &mut self.channel.out,
                    &attributes(&all, info),
                    &name,
                    self.machine.encoding(),
                );
                self.channel.relieve().await?;
            }
        }
        Ok(Done::new("that is all"))
    }
}

/// What LIST and LSUB say of a mailbox among `all`.
pub(super) fn attributes(all: &MailboxList, info: &MailboxInfo) -> Vec<ListAttribute> {
    let no_select = info.no_select.then_some(ListAttribute::NoSelect);
    let children = if all.parents.contains(&info.id) {
        ListAttribute::HasChildren
    } else {
        ListAttribute::HasNoChildren
    };
    let special = all.uses_of(info).map(ListAttribute::SpecialUse);
    no_select.into_iter().chain([children]).chain(special).collect()
}
