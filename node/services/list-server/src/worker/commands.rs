//! Handles commands by mail.
//!
//! Invariant: a reply goes only to an address that is proven, or that a valid token names. Automatic mail gets none.

use cluster_directory::Read;
use mail_model::{Address, ListRole, Mailbox};
use mailing_list::{Member, MemberKey, Request, RequestText};

use super::incoming::{Handled, Message};
use crate::lists::{Arrival, DIGEST_TAG};
use crate::members::remove_member;
use crate::records::DAY_MS;
use crate::txn::Txn;
use crate::{JoinOutcome, JoinRequest, List, ListError};

const LEFT: &str = "lists-answer-left";

/// Whom a command was for, and the id of the text that answers it, if one does. `None` if it was for nobody.
type Answer = Option<(Address, Option<&'static str>)>;

impl List {
    pub(super) async fn handle_command(
        &self,
        txn: &mut Txn,
        message: &Message,
        role: ListRole,
        token: Option<String>,
    ) -> Result<Handled, ListError> {
        let (arrival, subject) = (&message.arrival, message.arrival.header.subject());
        // Any other text after the `+` is a tag.
        let leaver_key = token.as_deref().and_then(|token| self.leaver_key(token));
        // Apple Mail marks its mail to the address in `List-Unsubscribe` as an automatic reply. No other reply can go to an address
        // with a token. Posts from before an import name one without a token, and a real reply has another subject.
        let is_unsubscribe = match role {
            ListRole::Leave if leaver_key.is_some() => true,
            ListRole::Leave | ListRole::Request => {
                !arrival.has_null_sender && subject.eq_ignore_ascii_case("unsubscribe")
            }
            _ => false,
        };
        if (arrival.has_null_sender || !arrival.header.is_personal()) && !is_unsubscribe {
            return Ok(("discarded", "it is a bounce or automatic mail".to_owned()));
        }
        if arrival.facts.parent_list.is_some() {
            return Ok(("discarded", "it is the post of a list".to_owned()));
        }
        let author = arrival.proven.as_ref().filter(|_| !arrival.is_junk);
        let role = match author.filter(|_| role == ListRole::Request) {
            Some(author) => match RequestText::read(self.address(), &subject, &message.head).command(author) {
                Request::Join => ListRole::Join,
                Request::Leave => ListRole::Leave,
                Request::Other => ListRole::Request,
            },
            None => role,
        };
        let answer = match (role, &token, leaver_key, author) {
            (ListRole::Confirm, Some(token), ..) => self.confirm_by_mail(txn, token).await,
            (ListRole::Leave, _, Some(key), _) => {
                let member = self.member_by_key(txn, key).await?;
                let member = remove_member(txn, member).await?;
                Ok(member.map(|member| (member.address, Some(LEFT))))
            }
            (ListRole::Join, .., Some(author)) => {
                let options = (arrival.header.author_name(), token.as_deref() == Some(DIGEST_TAG));
                self.join_by_mail(txn, author, options).await
            }
            (ListRole::Leave, .., Some(author)) => {
                let member = Box::pin(self.membership_to_end(txn, arrival, author)).await?;
                let member = remove_member(txn, member).await?;
                let id = member.map_or("lists-answer-no-member", |_| LEFT);
                Ok(Some((author.clone(), Some(id))))
            }
            (.., Some(author)) => Ok(Some((author.clone(), Some("lists-answer-help")))),
            (.., None) => Ok(None),
        };
        match answer {
            Ok(Some((address, id))) => {
                if let Some(id) = id {
                    self.notify_sparingly(txn, ("answer", DAY_MS), (&address, None), |notices| notices.answer(id))
                        .await?;
                }
                Ok(("command", format!("{role:?} for {address}").to_lowercase()))
            }
            Ok(None) => Ok((
                "discarded",
                "its sender is not proven, or its token is not valid".to_owned(),
            )),
            Err(ListError::Refused(reason)) => Ok(("discarded", reason.to_string())),
            Err(error) => Err(error),
        }
    }

    /// The membership that a request to leave from the proven `author` is about.
    async fn membership_to_end(
        &self,
        txn: &mut Txn,
        arrival: &Arrival,
        author: &Address,
    ) -> Result<Option<Member>, ListError> {
        let mut own = Box::pin(self.author_roles(author)).await?.member;
        if own.is_none() && self.has_member(txn, author).await? {
            // A banned member, or a locked one, has no roles but can still leave.
            return txn.member(&MemberKey::of(author)).await;
        }
        // Whoever writes in the name of another person asks for that person.
        let directory = &self.context().directory;
        if own.is_none() && Box::pin(directory.holder_of(author, Read::Local)).await?.is_none() {
            own = Box::pin(self.submitter_roles(arrival)).await?.member;
        }
        match own {
            Some(member) => txn.member(&member.key()).await,
            None => Ok(None),
        }
    }

    async fn confirm_by_mail(&self, txn: &mut Txn, token: &str) -> Result<Answer, ListError> {
        let confirmed = self.confirm_in(txn, token, None).await?;
        Ok(confirmed.map(|(member, outcome)| (member.address, answer_to(outcome))))
    }

    async fn join_by_mail(
        &self,
        txn: &mut Txn,
        author: &Address,
        (name, is_digest): (String, bool),
    ) -> Result<Answer, ListError> {
        let Some(mailbox) = Mailbox::parse(&author.quoted()) else {
            return Ok(None);
        };
        if self.has_member(txn, author).await? {
            return Ok(Some((author.clone(), Some("lists-answer-member-already"))));
        }
        let request = JoinRequest {
            mailbox,
            name,
            is_digest,
            is_proven: true,
            page_language: None,
        };
        Ok(Some((author.clone(), answer_to(self.join_in(txn, &request).await?))))
    }
}

/// The id of a text; `None` if the outcome has caused its own mail.
fn answer_to(outcome: JoinOutcome) -> Option<&'static str> {
    match outcome {
        JoinOutcome::Joined | JoinOutcome::ConfirmationSent => None,
        JoinOutcome::AwaitsApproval => Some("lists-answer-awaits-approval"),
        JoinOutcome::Refused => Some("lists-answer-cannot-join"),
    }
}
