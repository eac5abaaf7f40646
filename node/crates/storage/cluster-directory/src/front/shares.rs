//! Queries about shares. Below level 25 there are none, and nothing is read. `now_ms` is in milliseconds since 1970.

use mail_model::{AccountId, Address, Grantee, GroupId, Level, SendRight};

use super::{Directory, Read, Unavailable, unexpected_reply};
use crate::query::{Reply, Request, ShareSummary, Standing};
use crate::record::Share;

impl Directory {
    /// Whether the cluster's level allows shares, as far as this node knows. Reads nothing.
    #[must_use]
    pub fn has_sharing(&self) -> bool {
        self.client.level(GroupId::SYSTEM) >= Level::SHARING
    }

    /// A number that grows with each change that this node applies. While it stays the same, so does a [`Read::Local`]. `None` if
    /// the node has no replica. Reads nothing.
    #[must_use]
    pub fn local_version(&self) -> Option<u64> {
        self.client.local_applied_index(GroupId::SYSTEM).map(|token| token.0)
    }

    /// What `person` may do in the account of `owner`. `None` if nothing, and for the person's own account.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn standing(
        &self,
        person: AccountId,
        owner: AccountId,
        now_ms: u64,
        read: Read,
    ) -> Result<Option<Standing>, Unavailable> {
        Ok(self.query_standings(person, Some(owner), now_ms, read).await?.pop())
    }

    /// The other accounts that `person` can see, by id. One query, which reads no team.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn standings(&self, person: AccountId, now_ms: u64, read: Read) -> Result<Vec<Standing>, Unavailable> {
        self.query_standings(person, None, now_ms, read).await
    }

    /// The standing by which `person` may send from `address`, which another account holds. See [`Self::may_send_as`] for the
    /// person's own addresses.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn sending_standing(
        &self,
        person: AccountId,
        address: &Address,
        now_ms: u64,
        read: Read,
    ) -> Result<Option<Standing>, Unavailable> {
        if !self.has_sharing() {
            return Ok(None);
        }
        let Some(owner) = self.holder_of(address, read).await?.filter(|owner| *owner != person) else {
            return Ok(None);
        };
        let standing = self.standing(person, owner, now_ms, read).await?;
        Ok(standing.filter(|standing| standing.send != SendRight::None))
    }

    /// The accounts from whose addresses `person` may send, each with its [`Self::identities`].
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn shared_identities(
        &self,
        person: AccountId,
        now_ms: u64,
        read: Read,
    ) -> Result<Vec<(Standing, Vec<Address>)>, Unavailable> {
        let mut found = Vec::new();
        for standing in self.standings(person, now_ms, read).await? {
            if standing.send != SendRight::None {
                let addresses = self.identities(standing.owner, Read::Local).await?;
                found.push((standing, addresses));
            }
        }
        Ok(found)
    }

    /// The share of `owner` for exactly this grantee, even if it has expired.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn share(&self, owner: AccountId, grantee: Grantee, read: Read) -> Result<Option<Share>, Unavailable> {
        if !self.has_sharing() {
            return Ok(None);
        }
        match self.query(&Request::Share(owner, grantee), read).await? {
            Reply::Share(share) => Ok(share),
            other => Err(unexpected_reply(&other)),
        }
    }

    /// All shares of `owner`, also the expired ones. Each grantee whose grants count is among them, with its name.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn given_shares(&self, owner: AccountId, read: Read) -> Result<Vec<ShareSummary>, Unavailable> {
        self.query_shares(&Request::GivenShares(owner), read).await
    }

    /// The shares for a grantee, also the expired ones. For a person, these include those of the person's teams and for everyone.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn received_shares(&self, grantee: Grantee, read: Read) -> Result<Vec<ShareSummary>, Unavailable> {
        self.query_shares(&Request::ReceivedShares(grantee), read).await
    }

    /// The shares that `person` has made in other accounts, and that have not expired. It scans all shares, so it is only for
    /// administration.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn shares_given_elsewhere(
        &self,
        person: AccountId,
        now_ms: u64,
        read: Read,
    ) -> Result<Vec<ShareSummary>, Unavailable> {
        self.query_shares(&Request::SharesGivenElsewhere { person, now_ms }, read)
            .await
    }

    async fn query_standings(
        &self,
        person: AccountId,
        owner: Option<AccountId>,
        now_ms: u64,
        read: Read,
    ) -> Result<Vec<Standing>, Unavailable> {
        if !self.has_sharing() {
            return Ok(Vec::new());
        }
        match self.query(&Request::Standings { person, owner, now_ms }, read).await? {
            Reply::Standings(standings) => Ok(standings),
            other => Err(unexpected_reply(&other)),
        }
    }

    async fn query_shares(&self, request: &Request, read: Read) -> Result<Vec<ShareSummary>, Unavailable> {
        if !self.has_sharing() {
            return Ok(Vec::new());
        }
        match self.query(request, read).await? {
            Reply::Shares(shares) => Ok(shares),
            other => Err(unexpected_reply(&other)),
        }
    }
}
