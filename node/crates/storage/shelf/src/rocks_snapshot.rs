//! An owned RocksDB snapshot that can be shared between threads.
//!
//! RocksDB's bindings tie a snapshot to a borrow of the database. Here a suspended future owns the database and the
//! snapshot that borrows it, and is polled once per request; so the compiler keeps the two together, without unsafe.
//!
//! Invariants
//! - The future is suspended only while it waits for a request: one poll answers one request.
//! - Reads of one snapshot are serialized. A visitor runs between pages, with no lock held.
//! - A scan that fails has visited every row before the unreadable row.

use std::future::{Future, poll_fn};
use std::ops::ControlFlow;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, Waker};

use bytes::Bytes;
use parking_lot::Mutex;
use rocksdb::{ReadOptions, SnapshotWithThreadMode};

use crate::engine::{Column, EngineSnapshot, KeyRange, RowVisitor};
use crate::error::{ErrorClass, ShelfError, ShelfLabel};
use crate::limits::{FIRST_PAGE_BYTES, FIRST_PAGE_ROWS, SCAN_PAGE_BYTES, SCAN_PAGE_ROWS};
use crate::rocks_engine::{Db, family};

enum Request {
    Get(Column, Vec<u8>),
    MultiGet(Column, Vec<Vec<u8>>),
    Page {
        column: Column,
        range: KeyRange,
        reverse: bool,
        rows_max: usize,
    },
}

enum Response {
    Value(Option<Bytes>),
    Values(Vec<Option<Bytes>>),
    Page(Page),
}

/// Rows in one buffer: scans copy, but do not allocate per row.
struct Page {
    bytes: Vec<u8>,
    /// The end offsets of each row's key and value.
    rows: Vec<(usize, usize)>,
    /// Whether the range continues after this page, or the error for the next row.
    has_more: Result<bool, ShelfError>,
}

impl Page {
    fn push(&mut self, key: &[u8], value: &[u8]) {
        self.bytes.extend_from_slice(key);
        let key_end = self.bytes.len();
        self.bytes.extend_from_slice(value);
        self.rows.push((key_end, self.bytes.len()));
    }

    fn rows(&self) -> impl Iterator<Item = (&[u8], &[u8])> {
        let mut start = 0;
        self.rows.iter().map(move |(key_end, end)| {
            let row = (&self.bytes[start..*key_end], &self.bytes[*key_end..*end]);
            start = *end;
            row
        })
    }
}

/// The request and the reply that pass between a caller and the future.
#[derive(Default)]
struct Exchange {
    request: Option<Request>,
    response: Option<Result<Response, ShelfError>>,
}

type Reader = Pin<Box<dyn Future<Output = ()> + Send>>;

pub(crate) struct RocksSnapshot {
    label: ShelfLabel,
    exchange: Arc<Mutex<Exchange>>,
    reader: Mutex<Reader>,
}

impl RocksSnapshot {
    pub(crate) fn take(label: ShelfLabel, db: Arc<Db>) -> Self {
        let exchange = Arc::new(Mutex::new(Exchange::default()));
        let mut reader: Reader = Box::pin(serve(label.clone(), db, exchange.clone()));
        // The first poll takes the snapshot, and then waits for requests.
        let _pending = reader.as_mut().poll(&mut Context::from_waker(Waker::noop()));
        Self {
            label,
            exchange,
            reader: Mutex::new(reader),
        }
    }

    fn send_request(&self, request: Request) -> Result<Response, ShelfError> {
        let mut reader = self.reader.lock();
        self.exchange.lock().request = Some(request);
        let _pending = reader.as_mut().poll(&mut Context::from_waker(Waker::noop()));
        let answer = self.exchange.lock().response.take();
        answer.unwrap_or_else(|| Err(self.no_response_error()))
    }

    fn no_response_error(&self) -> ShelfError {
        ShelfError::new(
            &self.label,
            ErrorClass::Bug,
            "read snapshot",
            "the reader gave no answer",
        )
    }

    fn scan_pages(
        &self,
        column: Column,
        range: &KeyRange,
        reverse: bool,
        visit: &mut RowVisitor<'_>,
    ) -> Result<(), ShelfError> {
        let mut range = range.clone();
        let mut rows_max = FIRST_PAGE_ROWS;
        loop {
            if range.to.as_ref().is_some_and(|to| *to <= range.from) {
                return Ok(());
            }
            let request = Request::Page {
                column,
                range: range.clone(),
                reverse,
                rows_max,
            };
            let Response::Page(page) = self.send_request(request)? else {
                return Err(self.no_response_error());
            };
            let mut last_key: &[u8] = &[];
            for (key, value) in page.rows() {
                if let ControlFlow::Break(()) = visit(key, value) {
                    return Ok(());
                }
                last_key = key;
            }
            if !page.has_more.clone()? {
                return Ok(());
            }
            if reverse {
                range.to = Some(last_key.to_vec());
            } else {
                range.from = [last_key, &[0]].concat();
            }
            rows_max = (rows_max * 4).min(SCAN_PAGE_ROWS);
        }
    }
}

/// Holds the snapshot and answers requests one at a time. Never returns.
async fn serve(label: ShelfLabel, db: Arc<Db>, exchange: Arc<Mutex<Exchange>>) {
    let snapshot = db.snapshot();
    loop {
        let request = poll_fn(|_| exchange.lock().request.take().map_or(Poll::Pending, Poll::Ready)).await;
        let answer = handle_request(&label, &db, &snapshot, request);
        exchange.lock().response = Some(answer);
    }
}

fn handle_request(
    label: &ShelfLabel,
    db: &Db,
    snapshot: &SnapshotWithThreadMode<'_, Db>,
    request: Request,
) -> Result<Response, ShelfError> {
    let to_error = |operation| move |error: rocksdb::Error| ShelfError::rocks(label, operation, &error);
    match request {
        Request::Get(column, key) => {
            let value = snapshot
                .get_pinned_cf(family(label, db, column)?, key)
                .map_err(to_error("read"))?;
            Ok(Response::Value(value.map(|value| Bytes::copy_from_slice(&value))))
        }
        Request::MultiGet(column, keys) => {
            let mut options = ReadOptions::default();
            options.set_snapshot(snapshot);
            let values = db.batched_multi_get_cf_opt(family(label, db, column)?, &keys, false, &options);
            let mut copies = Vec::with_capacity(values.len());
            for value in values {
                copies.push(
                    value
                        .map_err(to_error("read many"))?
                        .map(|value| Bytes::copy_from_slice(&value)),
                );
            }
            Ok(Response::Values(copies))
        }
        Request::Page {
            column,
            range,
            reverse,
            rows_max,
        } => {
            let mut options = ReadOptions::default();
            // Only background work scans these columns, and it reads each row once.
            options.fill_cache(!matches!(column, Column::Blob | Column::Reference));
            options.set_iterate_lower_bound(range.from);
            if let Some(to) = range.to {
                options.set_iterate_upper_bound(to);
            }
            let mut rows = snapshot.raw_iterator_cf_opt(family(label, db, column)?, options);
            if reverse {
                rows.seek_to_last()
            } else {
                rows.seek_to_first()
            }
            let mut page = Page {
                bytes: Vec::with_capacity(FIRST_PAGE_BYTES),
                rows: Vec::with_capacity(FIRST_PAGE_ROWS),
                has_more: Ok(false),
            };
            while let Some((key, value)) = rows.item() {
                if page.rows.len() >= rows_max || page.bytes.len() >= SCAN_PAGE_BYTES {
                    page.has_more = Ok(true);
                    break;
                }
                page.push(key, value);
                if reverse { rows.prev() } else { rows.next() }
            }
            page.has_more = rows.status().map_err(to_error("scan")).and(page.has_more);
            Ok(Response::Page(page))
        }
    }
}

impl EngineSnapshot for RocksSnapshot {
    fn get(&self, column: Column, key: &[u8]) -> Result<Option<Bytes>, ShelfError> {
        match self.send_request(Request::Get(column, key.to_vec()))? {
            Response::Value(value) => Ok(value),
            _ => Err(self.no_response_error()),
        }
    }

    fn multi_get(&self, column: Column, keys: &[Vec<u8>]) -> Result<Vec<Option<Bytes>>, ShelfError> {
        match self.send_request(Request::MultiGet(column, keys.to_vec()))? {
            Response::Values(values) => Ok(values),
            _ => Err(self.no_response_error()),
        }
    }

    fn scan(&self, column: Column, range: &KeyRange, visit: &mut RowVisitor<'_>) -> Result<(), ShelfError> {
        self.scan_pages(column, range, false, visit)
    }

    fn scan_reverse(&self, column: Column, range: &KeyRange, visit: &mut RowVisitor<'_>) -> Result<(), ShelfError> {
        self.scan_pages(column, range, true, visit)
    }
}
