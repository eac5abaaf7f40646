//! Lets an administrator list and end sessions. Revoked passes are ignored.

use std::net::IpAddr;
use std::ops::Bound;

use mail_model::{AccountId, Address};

use super::Access;
use crate::limits::SESSIONS_LISTED_MAX;

/// The account of a pass, and its number on this node.
type PassId = (AccountId, u64);

/// The session that holds a pass.
#[derive(Clone, Debug)]
pub struct Holder {
    pub address: Address,
    /// The other account that the person has logged in as.
    pub logged_in_as: Option<Address>,
    pub protocol: &'static str,
    pub peer: IpAddr,
    /// When the session logged in, in milliseconds since 1970.
    pub since_ms: u64,
}

impl Access {
    /// The next [`SESSIONS_LISTED_MAX`] sessions, of one account or of all.
    pub fn holders(&self, account: Option<AccountId>, after: Option<PassId>) -> Vec<(PassId, Holder)> {
        let first = account.map_or(Bound::Unbounded, |account| Bound::Included((account, 0)));
        let range = (after.map_or(first, Bound::Excluded), Bound::Unbounded);
        let registry = self.shared.registry();
        registry
            .passes
            .range(range)
            .take_while(|((owner, _), _)| account.is_none_or(|account| account == *owner))
            .filter(|(_, pass)| !pass.revoked.is_cancelled())
            .take(SESSIONS_LISTED_MAX)
            .map(|(id, pass)| (*id, pass.holder.clone()))
            .collect()
    }

    /// Ends one session of an account, or all of its sessions. Returns how many sessions were ended.
    pub fn end(&self, account: AccountId, number: Option<u64>) -> usize {
        let range = (account, number.unwrap_or(0))..=(account, number.unwrap_or(u64::MAX));
        let mut ended = 0;
        for (_, pass) in self.shared.registry().passes.range(range) {
            ended += usize::from(!pass.revoked.is_cancelled());
            pass.revoked.cancel();
        }
        ended
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Pass;
    use crate::testing::Cluster;

    /// One session for each of these accounts, numbered from 0.
    async fn sessions(accounts: &[u64]) -> (Access, Vec<Pass>) {
        let cluster = Cluster::with_ann("pencil").await;
        let mut user = cluster.log_in("ann", "pencil").await.expect("let in");
        let access = Access::new(cluster.directory.clone());
        let passes = accounts.iter().map(|account| {
            user.account = AccountId(*account);
            access.admit(&user, "imap", IpAddr::from([192, 0, 2, 1]))
        });
        let passes = passes.collect();
        (access, passes)
    }

    fn numbers(holders: &[(PassId, Holder)]) -> Vec<u64> {
        holders.iter().map(|((_, number), _)| *number).collect()
    }

    #[tokio::test]
    async fn only_the_selected_sessions_are_ended() {
        let (access, passes) = sessions(&[1, 2, 2, 2, 3]).await;
        let account = AccountId(2);
        assert_eq!(access.end(account, Some(0)), 0, "it is another account's");
        assert_eq!(access.end(account, Some(2)), 1);
        assert_eq!(numbers(&access.holders(Some(account), None)), [1, 3]);
        assert_eq!(access.end(account, None), 2);
        assert!(passes.iter().map(Pass::is_revoked).eq([false, true, true, true, false]));
        assert_eq!(numbers(&access.holders(None, None)), [0, 4]);
    }

    #[tokio::test]
    async fn session_list_is_paginated() {
        let (access, _passes) = sessions(&[1; SESSIONS_LISTED_MAX + 1]).await;
        let after = access.holders(None, None).pop().map(|(id, _)| id);
        assert_eq!(numbers(&access.holders(None, after)), [SESSIONS_LISTED_MAX as u64]);
    }
}
