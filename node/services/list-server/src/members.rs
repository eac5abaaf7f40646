//! Reads and changes the members, as an owner does.

use localization::Language;
use mail_model::Address;
use mailing_list::{Binding, Member, MemberKey, MemberState};
use mailstore::front::Freshness;
use mailstore::record::MEMBER_RECORDS;

use crate::limits::{MEMBERS_MAX, MEMBERS_PER_ENTRY};
use crate::records::{self, decode};
use crate::txn::{Attempts, Txn};
use crate::{List, ListError, Missing, RefusalReason};

/// What has become of an address that was to be added.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AddOutcome {
    /// It is a member now.
    Added,
    /// It was one already, and is unchanged.
    Existing,
    /// The list bans it.
    Banned,
    /// It is an address of the list itself.
    OwnAddress,
}

/// What a new member is told.
#[derive(Clone, Copy)]
pub(crate) enum Welcome {
    Nothing,
    /// With the language of the page on which they have joined, if they have.
    Mail(Option<Language>),
}

impl List {
    /// One member.
    ///
    /// # Errors
    /// See [`ListError`].
    pub async fn member(&self, address: &Address) -> Result<Option<Member>, ListError> {
        self.record(records::member(&MemberKey::of(address))).await
    }

    /// Up to `limit` members after the one with the address `after`. Their order is fixed, but not alphabetical.
    ///
    /// # Errors
    /// See [`ListError`].
    pub async fn members(&self, after: Option<&Address>, limit: usize) -> Result<Vec<Member>, ListError> {
        let after = after.map(|address| records::member(&MemberKey::of(address)));
        let page = self
            .account
            .scan_list_records(MEMBER_RECORDS, after.as_deref(), limit)
            .await?;
        Ok(page.iter().map(|(_, value)| decode(value)).collect::<Result<_, _>>()?)
    }

    /// Adds members without asking them. Returns the outcome for each.
    ///
    /// # Errors
    /// See [`ListError`]. Some may be added; the call can be repeated.
    pub async fn add_members(&self, members: &[Member], sends_welcome: bool) -> Result<Vec<AddOutcome>, ListError> {
        let mut outcomes = Vec::with_capacity(members.len());
        let welcome = if sends_welcome {
            Welcome::Mail(None)
        } else {
            Welcome::Nothing
        };
        // A welcome has its own copy of the list's text.
        for chunk in members.chunks(MEMBERS_PER_ENTRY / if sends_welcome { 5 } else { 1 }) {
            let (mut attempts, done) = (Attempts::default(), outcomes.len());
            loop {
                let mut txn = attempts.begin(&self.account).await?;
                outcomes.extend(Box::pin(self.add_in(&mut txn, chunk, welcome)).await?);
                self.check_room(
                    outcomes[done..]
                        .iter()
                        .filter(|outcome| **outcome == AddOutcome::Added)
                        .count(),
                )
                .await?;
                if attempts.commit(txn).await? {
                    break;
                }
                outcomes.truncate(done);
            }
        }
        Ok(outcomes)
    }

    /// Removes members, and tells nobody. Returns for each whether it was one. A member from the team is paused instead.
    ///
    /// # Errors
    /// See [`ListError`]. Some may be removed; the call can be repeated.
    pub async fn remove_members(&self, addresses: &[Address]) -> Result<Vec<bool>, ListError> {
        let mut were_members = Vec::with_capacity(addresses.len());
        for chunk in addresses.chunks(MEMBERS_PER_ENTRY) {
            let (mut attempts, done) = (Attempts::default(), were_members.len());
            let keys = Vec::from_iter(chunk.iter().map(MemberKey::of));
            loop {
                let mut txn = attempts.begin(&self.account).await?;
                txn.prefetch(keys.iter().map(records::member).collect()).await?;
                for key in &keys {
                    let member = txn.member(key).await?;
                    were_members.push(remove_member(&mut txn, member).await?.is_some());
                }
                if attempts.commit(txn).await? {
                    break;
                }
                were_members.truncate(done);
            }
        }
        Ok(were_members)
    }

    /// Changes a member, except for the address. Returns the member as it is now.
    ///
    /// # Errors
    /// See [`ListError`].
    pub async fn change_member(&self, address: &Address, change: impl Fn(&mut Member)) -> Result<Member, ListError> {
        let (mut attempts, key) = (Attempts::default(), MemberKey::of(address));
        loop {
            let mut txn = attempts.begin(&self.account).await?;
            let mut member = txn.member(&key).await?.ok_or(ListError::NotFound(Missing::Member))?;
            let was_suspended = member.binding == Some(Binding::NoAccount) && member.state == MemberState::Disabled;
            change(&mut member);
            // Whoever resumes it confirms that it is for the present holder of the address.
            if was_suspended && member.state == MemberState::Active {
                member.binding = None;
                self.bind_members(std::slice::from_mut(&mut member)).await?;
            }
            txn.put_member(&member).await?;
            if attempts.commit(txn).await? {
                return Ok(member);
            }
        }
    }

    /// Adds members as part of a change. Each replaces what a former holder of its address has left.
    pub(crate) async fn add_in(
        &self,
        txn: &mut Txn,
        members: &[Member],
        welcome: Welcome,
    ) -> Result<Vec<AddOutcome>, ListError> {
        let mut members = members.to_vec();
        self.bind_members(&mut members).await?;
        let mut names = Vec::from_iter(members.iter().map(|member| records::member(&member.key())));
        names.extend(members.iter().filter_map(Member::account).map(records::account));
        txn.prefetch(names).await?;
        let (mut existing, mut outcomes) = (Vec::new(), Vec::with_capacity(members.len()));
        for member in &members {
            existing.extend(txn.member(&member.key()).await?);
        }
        Box::pin(self.update_members(txn, existing)).await?;
        for member in &members {
            outcomes.push(self.add_member(txn, member, welcome).await?);
        }
        Ok(outcomes)
    }

    async fn add_member(&self, txn: &mut Txn, member: &Member, welcome: Welcome) -> Result<AddOutcome, ListError> {
        let key = member.key();
        let is_suspended =
            |existing: &Member| existing.binding == Some(Binding::NoAccount) && member.account().is_some();
        if txn.member(&key).await?.is_some_and(|existing| !is_suspended(&existing)) {
            return Ok(AddOutcome::Existing);
        }
        if let Some(refusal) = self.refusal_of(&member.address) {
            return Ok(refusal);
        }
        txn.put_member(member).await?;
        txn.delete(records::request(&key));
        if let Welcome::Mail(page_language) = welcome
            && let Some(to) = member.mailbox().filter(|_| member.state == MemberState::Active)
        {
            let notices = self.notices_for(&to, page_language).await;
            txn.notify(&to, notices.welcome(), None);
        }
        Ok(AddOutcome::Added)
    }

    /// Why an address cannot become a member, if it cannot.
    pub(crate) fn refusal_of(&self, address: &Address) -> Option<AddOutcome> {
        let base = address.split_detail().map_or_else(|| address.clone(), |(base, _)| base);
        let is_own = self.addresses.contains(&base) || self.role_at(address).0 != mail_model::ListRole::Post;
        if is_own || self.addresses.contains(address) {
            Some(AddOutcome::OwnAddress)
        } else {
            self.banned
                .get_or_init(|| self.settings.banned())
                .matches(address)
                .then_some(AddOutcome::Banned)
        }
    }

    pub(crate) async fn check_room(&self, new_members: usize) -> Result<(), ListError> {
        let (totals, _) = self.account.list_state(Freshness::Seen).await?;
        if totals.members as usize + new_members <= MEMBERS_MAX {
            Ok(())
        } else {
            Err(ListError::Refused(RefusalReason::TooManyMembers))
        }
    }
}

/// Removes a member that `txn` has read, if there is one, and returns it.
pub(crate) async fn remove_member(txn: &mut Txn, member: Option<Member>) -> Result<Option<Member>, ListError> {
    let Some(mut member) = member else {
        return Ok(None);
    };
    if member.is_from_team {
        // The next comparison with the team would add it again.
        member.set_paused(true);
        txn.put(records::member(&member.key()), &member);
    } else {
        txn.delete_member(&member).await?;
    }
    Ok(Some(member))
}
