//! Fetches a list that is ordered by id, several pages at a time, so that the node and the tool work in parallel.
//!
//! Invariant: the start of a later page is a guess. The page is used only if no row can lie between it and the rows before it.

use admin_api::Page;
use futures::future::try_join_all;

use crate::admin_client::CallError;
use crate::limits::ACCOUNT_PAGE_CONCURRENCY;

/// `fetch` gets the page after an id, or the first page.
pub(super) async fn fetch_in_parallel<R, F: Future<Output = Result<Page<R>, CallError>>>(
    fetch: impl Fn(Option<u64>) -> F,
    id_of: fn(&R) -> u64,
) -> Result<Vec<R>, CallError> {
    let (mut rows, mut starts): (Vec<R>, Vec<Option<u64>>) = (Vec::new(), vec![None]);
    loop {
        let mut calls = Vec::new();
        for start in &starts {
            calls.push(fetch(*start));
        }
        let pages = try_join_all(calls).await?;
        for (start, page) in std::mem::take(&mut starts).into_iter().zip(pages) {
            let known = rows.last().map(id_of);
            if start > known {
                break;
            }
            let (Some(first), Some(last)) = (page.rows.first().map(id_of), page.rows.last().map(id_of)) else {
                return Ok(rows);
            };
            let length = page.rows.len() as u64;
            rows.extend(page.rows.into_iter().filter(|row| Some(id_of(row)) > known));
            if !page.more {
                return Ok(rows);
            }
            // If many ids are unused, the guessed pages would mostly overlap.
            let is_dense = last.saturating_sub(first) < 2 * length;
            let count = if is_dense { ACCOUNT_PAGE_CONCURRENCY } else { 1 };
            let end = known.unwrap_or(0).max(last);
            starts = Vec::from_iter((0..count).map(|number| Some(end.saturating_add(number * length))));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn each_row_is_listed_once_despite_unused_ids_and_short_pages() {
        let with_gaps = Vec::from_iter((1..200_u64).filter(|id| id % 7 != 3).chain(9_000..9_050));
        for ids in [Vec::new(), vec![5], Vec::from_iter(1..=100), with_gaps] {
            let ids = &ids;
            let fetch = |after: Option<u64>| async move {
                let mut rows = Vec::from_iter(ids.iter().copied().filter(|id| Some(*id) > after));
                let length = if matches!(after, Some(30..60)) { 3 } else { 10 };
                let more = rows.len() > length;
                rows.truncate(length);
                Ok::<_, CallError>(Page { rows, more })
            };
            assert_eq!(&fetch_in_parallel(fetch, |id: &u64| *id).await.unwrap(), ids);
        }
    }
}
