//! Routes a request to a group's likely leader, and classifies the result.

use std::time::Duration;

use bytes::Bytes;
use mail_model::GroupId;

use super::Requests;
use crate::rpc::{self, ReplyRow};
use crate::transport::{Class, TransportError};
use crate::types::{GroupTypes, ReplicaPlace};

/// How one attempt at a leader ended.
pub(super) enum Attempt {
    Answer(ReplyRow, Bytes),
    /// The request certainly had no effect.
    NotAccepted(String),
    /// Like `NotAccepted`, because the group lacks space. Other requests may still fit.
    NoSpace,
    /// The request may have taken effect, or still may.
    Unknown(String),
}

impl<C: GroupTypes> Requests<C> {
    /// The node to try: the last leader hint, else the leader known to local replicas, else each member in rotation.
    pub(super) fn likely_leader(&self, group: GroupId, attempt: usize) -> Option<ReplicaPlace> {
        let health = self.peers.health().clone();
        let hint = self.leader_hints.lock().get(&group).copied();
        let known_leader = hint
            .or_else(|| self.replicas.known_leader(group))
            .filter(|place| !health.is_bad(*place));
        if known_leader.is_some() {
            return known_leader;
        }
        // Only the directory records where groups have moved, so try any node to find the directory itself.
        if group == GroupId::SYSTEM
            && attempt % 2 == 1
            && self
                .replicas
                .of_group(group)
                .iter()
                .all(|replica| replica.members().is_empty())
            && let Some(node) = self.peers.next_live_node()
        {
            return Some(ReplicaPlace {
                node,
                ..ReplicaPlace::default()
            });
        }
        let (mut members, sites) = (self.replicas.members(group), self.peers.sites());
        members.retain(|(_, place, votes)| !health.is_bad(*place) && !sites.is_standby_learner(*place, *votes));
        members.sort_by_key(|(_, place, _)| sites.is_remote(place.node));
        let (_, place, _) = members.get(attempt % members.len().max(1))?;
        Some(*place)
    }

    pub(super) fn set_hint(&self, group: GroupId, leader: Option<ReplicaPlace>) {
        let mut hints = self.leader_hints.lock();
        match leader {
            Some(place) => hints.insert(group, place),
            None => hints.remove(&group),
        };
    }

    /// Makes one attempt at the group's likely leader.
    pub(super) async fn attempt(
        &self,
        group: GroupId,
        class: Class,
        frame: Bytes,
        attempt_number: usize,
        timeout: Duration,
    ) -> Attempt {
        let Some(place) = self.likely_leader(group, attempt_number) else {
            return Attempt::NotAccepted("no replica of the group is healthy".to_owned());
        };
        match self.peers.call_place(place, class, frame, timeout).await {
            Ok(reply) => self.classify_reply(group, &reply),
            Err(error) => {
                self.set_hint(group, None);
                match error {
                    TransportError::Unreachable(_) => Attempt::NotAccepted(error.to_string()),
                    TransportError::NoReply(..) => Attempt::Unknown(error.to_string()),
                }
            }
        }
    }

    fn classify_reply(&self, group: GroupId, reply: &Bytes) -> Attempt {
        match rpc::read_reply(reply) {
            Ok((ReplyRow::NotLeader { leader }, _)) => {
                self.set_hint(group, leader);
                Attempt::NotAccepted("the group's leader is not known yet".to_owned())
            }
            Ok((ReplyRow::Refused { reason }, _)) => Attempt::NotAccepted(reason),
            Ok((ReplyRow::NoSpace, _)) => Attempt::NoSpace,
            Ok((ReplyRow::Newer { max_level: upto }, _)) => {
                Attempt::NotAccepted(format!("the group accepts only levels up to {upto}"))
            }
            Ok((ReplyRow::Unsettled { reason }, _)) => {
                self.set_hint(group, None);
                Attempt::Unknown(reason)
            }
            Ok((row, body)) => Attempt::Answer(row, body),
            Err(error) => Attempt::Unknown(error.to_string()),
        }
    }
}
