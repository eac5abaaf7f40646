//! Counts bounces against members, and disables their addresses.

use bounce_reader::Bounce;
use delivery::log::{DeliveryRecord, LoggedOutcome};
use mail_model::{ListRole, Mailbox};
use mailing_list::{Member, MemberKey, MemberState, Purpose};

use super::incoming::{Handled, Message};
use crate::records::{self, Audience, DAY_MS, Job};
use crate::txn::Txn;
use crate::{List, ListError};

impl List {
    pub(super) async fn handle_bounce(
        &self,
        txn: &mut Txn,
        message: &Message,
        token: &str,
    ) -> Result<Handled, ListError> {
        let Some(key) = MemberKey::in_token(token) else {
            return Ok(("discarded", "it has no token".to_owned()));
        };
        let bounce = bounce_reader::classify(&message.head);
        if let Bounce::Failed { reason } = &bounce
            && self.secret.accepts(Purpose::OwnerBounce, token)
        {
            self.report_owner(txn, &key, reason).await?;
            return Ok(("bounce", format!("mail to an owner has failed: {reason}")));
        }
        let Some(mut member) = txn.member(&key).await? else {
            return Ok(("discarded", "it is the bounce of no member".to_owned()));
        };
        let is_probe = member
            .probe_ms(txn.now_ms)
            .is_some_and(|time| self.secret.accepts(Purpose::Probe(time), token));
        if !is_probe && !self.secret.accepts(Purpose::Bounce, token) {
            return Ok(("discarded", "its token is not valid".to_owned()));
        }
        let effect = match (bounce, self.settings.number("bounce-days")) {
            (Bounce::Failed { reason }, Some(_)) if is_probe => {
                self.disable(txn, &mut member, &reason).await?;
                format!("is disabled: {reason}")
            }
            (Bounce::Failed { reason }, Some(days_max)) => {
                if member.count_bounce(&reason, days_max, txn.now_ms)
                    && let Some(to) = member.mailbox()
                {
                    let token = self.secret.token(Purpose::Probe(txn.now_ms), &member.key());
                    let notices = self.notices_for(&to, None).await;
                    txn.notify(
                        &to,
                        notices.probe(),
                        Some(self.links.address(ListRole::Bounces, Some(&token))),
                    );
                }
                format!("has failed: {reason}")
            }
            // The member's provider would count further mail against the whole site.
            (Bounce::Complaint, _) if message.arrival.facts.confirmed_author.is_some() && !message.arrival.is_junk => {
                member.set_paused(true);
                "is paused after reporting a post as spam".to_owned()
            }
            (Bounce::Rejected { reason } | Bounce::Failed { reason }, _) => format!("is not charged with: {reason}"),
            (Bounce::Delayed | Bounce::Complaint | Bounce::Other, _) => "is not charged: it is no failure".to_owned(),
        };
        txn.put(records::member(&member.key()), &member);
        Ok(("bounce", format!("{} {effect}", member.address)))
    }

    /// Counts a copy that the directory refuses like a bounce. A probe would only ask the directory again.
    pub(super) async fn count_refusal(
        &self,
        txn: &mut Txn,
        job: &Job,
        member: &Member,
        reason: &str,
    ) -> Result<(), ListError> {
        let (code, enhanced, text) = (550, None, reason.to_owned());
        self.context().delivery_log.record(DeliveryRecord {
            sender: self.address().to_string(),
            message_id: job.message_id.clone(),
            ..self.log_record(
                job.delivery,
                &member.address,
                LoggedOutcome::Refused { code, enhanced, text },
            )
        });
        if job.audience == Audience::Owners {
            return self.report_owner(txn, &member.key(), reason).await;
        }
        let days_max = self.settings.number("bounce-days");
        if let Some((days_max, mut member)) = days_max.zip(txn.member(&member.key()).await?) {
            if member.count_bounce(reason, days_max, txn.now_ms) {
                self.disable(txn, &mut member, reason).await?;
            }
            txn.put(records::member(&member.key()), &member);
        }
        Ok(())
    }

    /// Tells the postmaster that mail to an owner or a moderator has failed. Nobody else would notice.
    async fn report_owner(&self, txn: &mut Txn, key: &MemberKey, reason: &str) -> Result<(), ListError> {
        let mut owners = self
            .settings
            .moderators()
            .into_iter()
            .filter_map(|owner| owner.address());
        let owner = owners.find(|owner| MemberKey::of(owner) == *key);
        if let Some((owner, postmaster)) = owner.zip(self.postmaster().and_then(|mailbox| mailbox.address())) {
            self.notify_sparingly(txn, ("owner", DAY_MS), (&postmaster, None), |notices| {
                notices.unreachable_owner(&owner, reason)
            })
            .await?;
        }
        Ok(())
    }

    async fn disable(&self, txn: &mut Txn, member: &mut Member, reason: &str) -> Result<(), ListError> {
        member.state = MemberState::Disabled;
        for owner in self.settings.owners().iter().filter_map(Mailbox::address) {
            self.notify_sparingly(txn, ("disabled", DAY_MS), (&owner, None), |notices| {
                notices.disabled(member, reason)
            })
            .await?;
        }
        Ok(())
    }
}
