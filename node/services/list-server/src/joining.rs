//! How people join and leave by themselves, by mail or on the web.
//!
//! Invariant: nobody joins without having proved the address. What an unproven request returns does not show who is a member.

use localization::Language;
use mail_model::Mailbox;
use mailing_list::{JoinPolicy, Member, MemberKey, Purpose};

use crate::limits::{CONFIRMATION_TTL_MS, CONFIRMATIONS_PER_DAY_MAX, JOIN_REQUESTS_MAX};
use crate::members::{Welcome, remove_member};
use crate::records::{self, DAY_MS, Pending, REQUESTS};
use crate::txn::{Attempts, Txn};
use crate::{AddOutcome, List, ListError, Missing, RefusalReason};

/// A request to join.
#[derive(Clone, Debug)]
pub struct JoinRequest {
    /// The address.
    pub mailbox: Mailbox,
    /// The name; may be empty.
    pub name: String,
    /// Whether digests are wanted.
    pub is_digest: bool,
    /// Whether the address is proven, for example by a sign-in.
    pub is_proven: bool,
    /// The language of the page on which it was made; `None` for a request by mail.
    pub page_language: Option<Language>,
}

/// What has become of a request to join.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum JoinOutcome {
    /// The address is a member.
    Joined,
    /// It gets a mail with a link, unless it is banned or has had too many today.
    ConfirmationSent,
    /// A moderator decides.
    AwaitsApproval,
    /// The list does not take it.
    Refused,
}

impl List {
    /// Handles a request to join.
    ///
    /// # Errors
    /// See [`ListError`].
    pub async fn join(&self, request: &JoinRequest) -> Result<JoinOutcome, ListError> {
        let mut attempts = Attempts::default();
        loop {
            let mut txn = attempts.begin(&self.account).await?;
            let outcome = self.join_in(&mut txn, request).await?;
            if attempts.commit(txn).await? {
                return Ok(outcome);
            }
        }
    }

    /// Who would join by this token of a confirmation. Changes nothing.
    ///
    /// # Errors
    /// See [`ListError`].
    pub async fn pending(&self, token: &str) -> Result<Option<Member>, ListError> {
        self.pending_in(&mut Txn::new(&self.account), token).await
    }

    /// Confirms a request to join, on a page in this language.
    ///
    /// # Errors
    /// See [`ListError`]; `NotFound` if the token is invalid, used or expired.
    pub async fn confirm(&self, token: &str, page_language: Language) -> Result<JoinOutcome, ListError> {
        let mut attempts = Attempts::default();
        loop {
            let mut txn = attempts.begin(&self.account).await?;
            let (_, outcome) = self
                .confirm_in(&mut txn, token, Some(page_language))
                .await?
                .ok_or(ListError::NotFound(Missing::JoinRequest))?;
            if attempts.commit(txn).await? {
                return Ok(outcome);
            }
        }
    }

    /// Who would leave by this token of `List-Unsubscribe`; `None` if that has happened. Changes nothing.
    ///
    /// # Errors
    /// See [`ListError`]; `NotFound` if the token is invalid.
    pub async fn leaver(&self, token: &str) -> Result<Option<Member>, ListError> {
        let key = self.leaver_key(token).ok_or(ListError::NotFound(Missing::Link))?;
        self.member_by_key(&mut Txn::new(&self.account), key).await
    }

    pub(crate) fn leaver_key(&self, token: &str) -> Option<MemberKey> {
        MemberKey::in_token(token).filter(|_| self.secret.accepts(Purpose::Unsubscribe, token))
    }

    /// Removes the member of this token. It is no error if that has happened.
    ///
    /// # Errors
    /// See [`ListError`]; `NotFound` if the token is invalid.
    pub async fn unsubscribe(&self, token: &str) -> Result<(), ListError> {
        let (mut attempts, key) = (
            Attempts::default(),
            self.leaver_key(token).ok_or(ListError::NotFound(Missing::Link))?,
        );
        loop {
            let mut txn = attempts.begin(&self.account).await?;
            let member = self.member_by_key(&mut txn, key.clone()).await?;
            remove_member(&mut txn, member).await?;
            if attempts.commit(txn).await? {
                return Ok(());
            }
        }
    }

    pub(crate) async fn join_in(&self, txn: &mut Txn, request: &JoinRequest) -> Result<JoinOutcome, ListError> {
        let policy = self.settings.join();
        let member = Member::new(&request.mailbox, &request.name, txn.now_ms).filter(|_| policy != JoinPolicy::Closed);
        let Some(mut member) = member else {
            return Ok(JoinOutcome::Refused);
        };
        member.is_digest = request.is_digest;
        if request.is_proven && policy != JoinPolicy::Confirm {
            return self.admit(txn, member, request.page_language).await;
        }
        if self.refusal_of(&member.address).is_none() {
            self.ask_for_confirmation(txn, member, request.page_language).await?;
        }
        Ok(JoinOutcome::ConfirmationSent)
    }

    async fn ask_for_confirmation(
        &self,
        txn: &mut Txn,
        member: Member,
        page_language: Option<Language>,
    ) -> Result<(), ListError> {
        let (key, now_ms) = (member.key(), txn.now_ms);
        let to = (&member.address, page_language);
        if self.has_member(txn, &member.address).await? {
            return self
                .notify_sparingly(txn, ("join", DAY_MS), to, |notices| {
                    notices.answer("lists-answer-asked-for-member")
                })
                .await;
        }
        // A repeated request keeps its token, so that the link in each of its mails works.
        let earlier = txn.get::<Pending>(&records::pending(&key)).await?;
        let expires_ms = earlier
            .map(|pending| pending.expires_ms)
            .filter(|expires_ms| now_ms < *expires_ms);
        if expires_ms.is_none() && !txn.count("confirmations", CONFIRMATIONS_PER_DAY_MAX, DAY_MS).await? {
            // An error would show that the address is no member.
            tracing::warn!(list = %self.account.id(), "dropped a request to join: the list has had too many today");
            return Ok(());
        }
        let expires_ms = expires_ms.unwrap_or(now_ms + CONFIRMATION_TTL_MS);
        let token = self.secret.token(Purpose::Confirm(expires_ms), &key);
        self.notify_sparingly(txn, ("join", DAY_MS), to, |notices| notices.confirmation(&token))
            .await?;
        txn.put(records::pending(&key), &Pending { expires_ms, member });
        txn.expire(&records::pending(&key), expires_ms);
        Ok(())
    }

    async fn pending_in(&self, txn: &mut Txn, token: &str) -> Result<Option<Member>, ListError> {
        let Some(key) = MemberKey::in_token(token) else {
            return Ok(None);
        };
        let pending = txn.get::<Pending>(&records::pending(&key)).await?;
        let is_valid = |pending: &Pending| {
            txn.now_ms < pending.expires_ms && self.secret.accepts(Purpose::Confirm(pending.expires_ms), token)
        };
        Ok(pending.filter(is_valid).map(|pending| pending.member))
    }

    /// Returns `None` if the token is not valid.
    pub(crate) async fn confirm_in(
        &self,
        txn: &mut Txn,
        token: &str,
        page_language: Option<Language>,
    ) -> Result<Option<(Member, JoinOutcome)>, ListError> {
        let Some(member) = self.pending_in(txn, token).await? else {
            return Ok(None);
        };
        txn.delete(records::pending(&member.key()));
        Ok(Some((member.clone(), self.admit(txn, member, page_language).await?)))
    }

    /// Goes on with an address that is proven.
    async fn admit(
        &self,
        txn: &mut Txn,
        mut member: Member,
        page_language: Option<Language>,
    ) -> Result<JoinOutcome, ListError> {
        let (key, policy) = (member.key(), self.settings.join());
        (member.is_moderated, member.joined_ms) = (self.settings.is_on("moderate-new-members"), txn.now_ms);
        if self.has_member(txn, &member.address).await? {
            return Ok(JoinOutcome::Joined);
        }
        if policy == JoinPolicy::Closed || self.refusal_of(&member.address).is_some() {
            return Ok(JoinOutcome::Refused);
        }
        if policy == JoinPolicy::Approve {
            if self.count(REQUESTS).await? >= JOIN_REQUESTS_MAX {
                return Err(ListError::Refused(RefusalReason::TooManyRequests));
            }
            self.bind_members(std::slice::from_mut(&mut member)).await?;
            txn.put(records::request(&key), &member);
            return txn.alert_moderators().await.map(|()| JoinOutcome::AwaitsApproval);
        }
        self.check_room(1).await?;
        let outcomes = Box::pin(self.add_in(txn, &[member], Welcome::Mail(page_language))).await?;
        Ok(if outcomes == [AddOutcome::Added] {
            JoinOutcome::Joined
        } else {
            JoinOutcome::Refused
        })
    }
}
