//! Fetches all pages of a list. The table in this file says, for each call, which key of a row starts the next page.

use admin_api::{self as api, Call, Page, mailing_lists as lists};
use cluster_config::NodeConfig;

use super::{AdminClient, CallError};

/// A call for one page of a list whose rows have the type `R`.
pub(crate) trait Paged<R>: Clone {
    /// Turns this call into the call for the page after `row`.
    fn continue_after(&mut self, row: &R);
}

macro_rules! page_keys {
    ($($call:ty: |$row:ident: $row_type:ty| $key:expr;)*) => {$(
        impl Paged<$row_type> for $call {
            fn continue_after(&mut self, $row: &$row_type) {
                self.after = Some($key);
            }
        }
    )*};
}

page_keys! {
    api::ListAccountMoves: |row: api::AccountMoveRow| row.account;
    api::ListAliases: |row: api::AliasRow| row.address.clone();
    api::ListApplications: |row: api::ApplicationRow| row.name.clone();
    api::ListDomains: |row: api::DomainRow| row.domain.clone();
    api::ListEvents: |row: api::EventRow| row.number.unwrap_or(0);
    lists::ListMembers: |row: lists::MemberRow| row.member.address.clone();
    api::ListMigrations: |row: api::MigrationRow| row.account;
    api::ListMoved: |row: api::MovedRow| row.address.clone();
    api::ListRemoved: |row: api::RemovedRow| row.account;
    api::ListRooms: |row: api::RoomRow| row.account;
    api::ListSessions: |row: api::SessionRow| (row.account, row.number);
    api::ListSharedAccounts: |row: api::SharedAccountRow| row.account;
    api::ListSuppressions: |row: api::SuppressionRow| row.target.clone();
    api::ListTeams: |row: api::TeamRow| row.name.clone();
    api::ListUnreadAccounts: |row: api::UnreadAccountRow| row.account;
    api::MatchAccounts: |row: api::MatchRow| row.account;
}

impl AdminClient {
    /// Fetches the rows of the page `first` and of all later pages, each by [`Self::call_any`].
    pub(crate) async fn fetch_all<R, C: Call<Reply = Page<R>> + Paged<R>>(
        &self,
        first: C,
    ) -> Result<Vec<R>, CallError> {
        all_pages(first, |call| async move { self.call_any(&call).await }).await
    }

    /// Like [`Self::fetch_all`], for a list that only `node` has.
    pub(crate) async fn fetch_all_on<R, C: Call<Reply = Page<R>> + Paged<R>>(
        &self,
        node: &NodeConfig,
        first: C,
    ) -> Result<Vec<R>, CallError> {
        all_pages(first, |call| async move { self.call(node, &call).await }).await
    }
}

/// Fetches pages until the last one. An empty page also ends the list, because the same call would follow it.
async fn all_pages<R, C: Paged<R>, F: Future<Output = Result<Page<R>, CallError>>>(
    mut call: C,
    send: impl Fn(C) -> F,
) -> Result<Vec<R>, CallError> {
    let mut rows = Vec::new();
    loop {
        let page = send(call.clone()).await?;
        let Some(last) = page.rows.last() else {
            return Ok(rows);
        };
        call.continue_after(last);
        rows.extend(page.rows);
        if !page.more {
            return Ok(rows);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    impl Paged<u32> for u32 {
        fn continue_after(&mut self, row: &u32) {
            *self = *row;
        }
    }

    /// Lists the numbers from 1 to `count`, two in a page. `more` tells from a page's last number whether more follow.
    async fn numbers(count: u32, more: fn(u32) -> bool) -> Vec<u32> {
        let send = |after: u32| async move {
            let rows = Vec::from_iter((after + 1..=count).take(2));
            Ok(Page {
                rows,
                more: more(after + 2),
            })
        };
        all_pages(0_u32, send).await.unwrap()
    }

    #[tokio::test]
    async fn paging_ends_at_the_last_page_or_at_an_empty_one() {
        assert_eq!(numbers(9, |last| last < 6).await, [1, 2, 3, 4, 5, 6]);
        assert_eq!(numbers(3, |_| true).await, [1, 2, 3]);
    }
}
