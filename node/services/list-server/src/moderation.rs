//! What moderators decide on: held posts, and requests to join.

use mail_model::{Address, Mailbox, Uid};
use mailing_list::{Member, MemberKey, Reason};
use mailstore::query::Details;
use mailstore::record::TaskQueue;

use crate::members::Welcome;
use crate::records::{self, Audience, Held, Incoming, REQUESTS, decode};
use crate::txn::{Attempts, Txn};
use crate::{List, ListError, Missing, RefusalReason};

/// A message that waits for a moderator.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HeldPost {
    /// Identifies it in its list.
    pub number: Uid,
    /// When it was held, in milliseconds since 1970.
    pub held_ms: u64,
    /// Why, in English.
    pub reason: String,
    /// The same for other languages. `None` if it was held below [`mail_model::Level::LANGUAGES`].
    pub cause: Option<Reason>,
    /// The address in From.
    pub author: Option<Address>,
    /// Whether that address is proven.
    pub is_proven: bool,
    /// Its subject.
    pub subject: String,
    /// Its size.
    pub bytes: u64,
    /// Whether it is for the owners, and no post.
    pub is_for_owners: bool,
    task: String,
}

/// A moderator's decision on a held post.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Decision {
    /// It is sent.
    Approve,
    /// It is sent, and so are the author's later posts, if their From is proven.
    ApproveAuthor,
    /// It is dropped. An author who is proven gets this reason, which may be empty.
    Reject(String),
    /// It is dropped.
    Discard,
    /// It is dropped, and its author is banned.
    Ban,
}

impl List {
    /// The held posts, oldest first.
    ///
    /// # Errors
    /// See [`ListError`].
    pub async fn held(&self) -> Result<Vec<HeldPost>, ListError> {
        let mut posts = Vec::new();
        for (task, value) in self.tasks(TaskQueue::Held, usize::MAX).await? {
            let held: Held = decode(&value)?;
            let Some((_, number)) = TaskQueue::message_of(&task) else {
                continue;
            };
            posts.push(HeldPost {
                number,
                held_ms: held.held_ms,
                reason: held.reason,
                cause: held.cause,
                author: held.author,
                is_proven: held.is_proven,
                subject: held.subject,
                bytes: held.bytes,
                is_for_owners: held.audience == Audience::Owners,
                task,
            });
        }
        Ok(posts)
    }

    /// The message of a held post, with its structure. Read it through [`List::account`]. Its prefix is not for display.
    ///
    /// # Errors
    /// See [`ListError`].
    pub async fn held_message(&self, post: &HeldPost) -> Result<Option<Details>, ListError> {
        Ok(self.message_of(&post.task).await?.map(|(_, details)| details))
    }

    /// Decides on a held post.
    ///
    /// # Errors
    /// See [`ListError`]; `NotFound` if somebody else has decided.
    pub async fn moderate(&self, post: &HeldPost, decision: &Decision) -> Result<(), ListError> {
        let message = TaskQueue::message_of(&post.task).ok_or(ListError::NotFound(Missing::HeldPost))?;
        let mut attempts = Attempts::default();
        loop {
            let mut txn = attempts.begin(&self.account).await?;
            let held: Held = txn
                .get(&post.task)
                .await?
                .ok_or(ListError::NotFound(Missing::HeldPost))?;
            txn.delete(&post.task);
            if matches!(decision, Decision::Approve | Decision::ApproveAuthor) {
                let approved_for = Some(held.audience);
                txn.put(
                    TaskQueue::Incoming.task_name(message),
                    &Incoming {
                        handled: 0,
                        approved_for,
                    },
                );
            } else {
                txn.step.removed.push(message);
            }
            if let Some(author) = &held.author {
                self.act_on_author(&mut txn, author, &held, decision).await?;
            }
            if attempts.commit(txn).await? {
                return Ok(());
            }
        }
    }

    async fn act_on_author(
        &self,
        txn: &mut Txn,
        author: &Address,
        held: &Held,
        decision: &Decision,
    ) -> Result<(), ListError> {
        let key = match decision {
            Decision::Reject(reason) if held.is_proven => {
                let reason = reason.trim();
                let reason = &reason[..reason.floor_char_boundary(mailing_list::limits::TEXT_BYTES_MAX)];
                if let Some(to) = Mailbox::parse(&author.quoted()) {
                    let notices = self.notices_for(&to, None).await;
                    txn.notify(&to, notices.rejected(&held.subject, reason), None);
                }
                return Ok(());
            }
            Decision::Approve | Decision::Reject(_) | Decision::Discard => return Ok(()),
            Decision::ApproveAuthor => "accept-from",
            Decision::Ban => "banned",
        };
        let roles = Box::pin(self.author_roles(author)).await?;
        let member = txn
            .member(
                &roles
                    .member
                    .map_or_else(|| MemberKey::of(author), |member| member.key()),
            )
            .await?;
        if *decision == Decision::Ban && !held.is_proven && (member.is_some() || roles.is_moderator) {
            return Err(ListError::Refused(RefusalReason::MayBeForged(author.clone())));
        }
        if let Some(mut member) = member.filter(|member| member.is_moderated && *decision == Decision::ApproveAuthor) {
            member.is_moderated = false;
            txn.put(records::member(&member.key()), &member);
            return Ok(());
        }
        // An address that begins with `^` or has a space would be read as another pattern.
        if author.quoted().starts_with(['^', '"']) {
            return Err(ListError::Refused(RefusalReason::NoPattern(author.clone())));
        }
        let (mut head, _) = self.current_head(txn).await?;
        head.settings
            .set(key, &format!("{}\n{author}", head.settings.get(key)))?;
        self.put_head(txn, &mut head).await
    }

    /// The requests to join that wait for a moderator, oldest first.
    ///
    /// # Errors
    /// See [`ListError`].
    pub async fn requests(&self) -> Result<Vec<Member>, ListError> {
        let page = self.account.scan_list_records(REQUESTS, None, usize::MAX).await?;
        let mut requests: Vec<Member> = page.iter().map(|(_, value)| decode(value)).collect::<Result<_, _>>()?;
        requests.sort_by_key(|member| member.joined_ms);
        Ok(requests)
    }

    /// Decides on a request to join, and tells its sender.
    ///
    /// # Errors
    /// See [`ListError`]; `NotFound` if somebody else has decided.
    pub async fn decide_request(&self, address: &Address, is_approved: bool) -> Result<(), ListError> {
        let (mut attempts, name) = (Attempts::default(), records::request(&MemberKey::of(address)));
        loop {
            let mut txn = attempts.begin(&self.account).await?;
            let member: Member = txn.get(&name).await?.ok_or(ListError::NotFound(Missing::JoinRequest))?;
            txn.delete(&name);
            if is_approved {
                self.check_room(1).await?;
                Box::pin(self.add_in(&mut txn, &[member], Welcome::Mail(None))).await?;
            } else if let Some(to) = member.mailbox() {
                let notices = self.notices_for(&to, None).await;
                txn.notify(&to, notices.answer("lists-answer-declined"), None);
            }
            if attempts.commit(txn).await? {
                return Ok(());
            }
        }
    }
}
