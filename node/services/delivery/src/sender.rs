//! Checks the addresses that an account may use in the envelope and in the From field: its own (incident i31), those of its
//! send-as rights and of its shares, and any address from a host that the policy lists. The envelope sender may also be `<>`, as in read receipts
//! from mail clients (RFC 8098 3).
//!
//! Invariant: a permanent refusal is based on a fresh read of the directory (DESIGN D16).

use std::net::IpAddr;

use cluster_config::Network;
use cluster_directory::limits::FOREIGN_FROM_BYTES_MAX;
use cluster_directory::{Directory, Policy, Read, RecordForeignFrom, Unavailable};
use mail_message::Author;
use mail_model::{AccountId, Address, Level, ReversePath, SendRight};
use node_base::clock::now_ms;
use tokio::time::timeout;

use super::Refusal;
use super::limits::FOREIGN_FROM_RECORD_TIMEOUT;

/// Whether every account may send as anybody from `peer`.
pub fn is_send_as_host(policy: &Policy, peer: IpAddr) -> bool {
    let mut networks = policy
        .send_as_hosts
        .iter()
        .filter_map(|text| text.parse::<Network>().ok());
    networks.any(|network| network.contains(peer))
}

/// Whether `account` may send a message from `sender`.
///
/// # Errors
/// The permanent or temporary refusal.
pub async fn check_sender(
    directory: &Directory,
    account: AccountId,
    peer: IpAddr,
    sender: &ReversePath,
) -> Result<(), Refusal> {
    let ReversePath::Mailbox(mailbox) = sender else {
        return Ok(());
    };
    let address = mailbox.address().ok_or(Refusal::SenderNotOwned)?;
    let may_send = is_send_as_host(&directory.policy(Read::Local).await.map_err(try_later)?, peer)
        || send_right(directory, account, &address).await.map_err(try_later)? != SendRight::None
        || is_send_as_host(&directory.policy(Read::Fresh).await.map_err(try_later)?, peer);
    if may_send { Ok(()) } else { Err(Refusal::SenderNotOwned) }
}

/// How `account` may use `address` as the sender: as its own, or by a share. ReadIndex confirms [`SendRight::None`].
///
/// # Errors
/// When the directory cannot confirm a negative answer.
pub async fn send_right(
    directory: &Directory,
    account: AccountId,
    address: &Address,
) -> Result<SendRight, Unavailable> {
    let is_own = directory.may_send_as(account, address).await;
    if is_own == Ok(true) {
        return Ok(SendRight::As);
    }
    let shared = |read| Box::pin(directory.sending_standing(account, address, now_ms(), read));
    let standing = match shared(Read::Local).await? {
        Some(standing) => Some(standing),
        None => {
            is_own?;
            shared(Read::Fresh).await?
        }
    };
    Ok(standing.map_or(SendRight::None, |standing| standing.send))
}

/// Checks that `account` may send a message with these authors. A foreign author is recorded, whether or not the policy refuses
/// it. `has_sender_field` says whether the message has got the field for mail on behalf of another account.
pub(super) async fn check_authors(
    directory: &Directory,
    account: AccountId,
    peer: IpAddr,
    authors: Vec<Author>,
    has_sender_field: bool,
) -> Result<(), Refusal> {
    let local_policy = directory.policy(Read::Local).await.map_err(try_later)?;
    if is_send_as_host(&local_policy, peer) {
        return Ok(());
    }
    let (mut from, policy) = match first_foreign(directory, account, authors, has_sender_field).await {
        Ok(Some((from, policy))) if !is_send_as_host(&policy, peer) => (from, policy),
        Err(error) if local_policy.refuses_foreign_from => return Err(try_later(error)),
        Ok(_) | Err(_) => return Ok(()),
    };
    from.truncate(from.floor_char_boundary(FOREIGN_FROM_BYTES_MAX));
    let command = RecordForeignFrom {
        account,
        from,
        peer: peer.to_string(),
    };
    let recording = tokio::spawn(record_foreign_from(directory.clone(), command));
    if let Ok(Ok(Err(error))) = timeout(FOREIGN_FROM_RECORD_TIMEOUT, recording).await {
        tracing::debug!(%account, %error, "failed to record a foreign From field");
    }
    if policy.refuses_foreign_from {
        Err(Refusal::FromNotOwned)
    } else {
        Ok(())
    }
}

/// The first author whom the account may not send as, and the latest policy.
async fn first_foreign(
    directory: &Directory,
    account: AccountId,
    authors: Vec<Author>,
    has_sender_field: bool,
) -> Result<Option<(String, Policy)>, Unavailable> {
    for author in authors {
        let from = match author {
            Author::Address(address) => match send_right(directory, account, &address).await? {
                SendRight::OnBehalf if !has_sender_field => {
                    let reason = "the right to send on behalf was not known when the message began".to_owned();
                    return Err(Unavailable { reason });
                }
                SendRight::OnBehalf | SendRight::As => continue,
                SendRight::None => address.to_string(),
            },
            Author::NameOnly(text) | Author::Unreadable(text) => text.replace(char::is_control, " "),
        };
        return Ok(Some((from, directory.policy(Read::Fresh).await?)));
    }
    Ok(None)
}

async fn record_foreign_from(directory: Directory, command: RecordForeignFrom) -> anyhow::Result<()> {
    if directory.level(Read::Local).await? >= Level::ACCOUNT_RULES {
        let send_as_state = directory.send_as_state(command.account, Read::Local).await?;
        if send_as_state.should_record(&command.from, now_ms()) {
            directory.change(command).await?;
        }
    }
    Ok(())
}

fn try_later(error: Unavailable) -> Refusal {
    tracing::warn!(%error, "failed to check the sender address");
    Refusal::TryLater
}

#[cfg(test)]
mod tests {
    use cluster_directory::testing::{Replica, address};
    use cluster_directory::{PolicyChange, SetPolicy};
    use mail_model::GroupId;
    use replication::testing::Fault;

    use super::*;

    #[tokio::test]
    async fn foreign_from_is_not_refused_permanently_without_a_leader() {
        for (refuses, peer, with_leader, without_leader) in [
            (true, [192, 0, 2, 7], Err(Refusal::FromNotOwned), Err(Refusal::TryLater)),
            (true, [10, 1, 2, 3], Ok(()), Ok(())),
            (false, [192, 0, 2, 7], Ok(()), Ok(())),
        ] {
            let mut replica = Replica::with_domain("a.org");
            replica.memory.level = Level::ACCOUNT_RULES;
            let group = replica.into_group();
            let directory = Directory::new(group.clone());
            let changes = vec![
                PolicyChange::RefusesForeignFrom(refuses),
                PolicyChange::SendAsHosts(vec!["10.0.0.0/8".to_owned()]),
            ];
            directory.change(SetPolicy { changes }).await.unwrap();
            let boss = Author::Address(address("boss@a.org"));
            let check = || check_authors(&directory, AccountId(1), peer.into(), vec![boss.clone()], false);
            assert_eq!(check().await, with_leader);
            group.set(GroupId::SYSTEM, Fault::NoLeader);
            assert_eq!(check().await, without_leader);
        }
    }
}
