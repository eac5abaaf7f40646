//! Sorting (RFC 5256; SORT=DISPLAY, RFC 5957; ESORT, RFC 5267).
//!
//! Each message gets one byte key whose order equals that of all criteria combined. Messages with equal keys stay in mailbox
//! order, even in a descending sort.

use mail_model::SortCriterion;
use mailstore::front::MailboxView;

use crate::keys::{Key, visit_keys};
use crate::limits::{LIGHT_MESSAGES_MAX, SORT_BYTES_MAX};
use crate::operation::{Operation, run_blocking};
use crate::search::find;
use crate::{Error, Filter, LimitExceeded, MailLayer, Observer};

impl MailLayer {
    /// Returns the positions of the messages in `view` that match `filter`, sorted by `order`.
    ///
    /// # Errors
    /// As [`Self::search`].
    pub async fn sort(
        &self,
        view: &MailboxView,
        filter: &Filter,
        order: &[SortCriterion],
        observer: &mut dyn Observer,
    ) -> Result<Vec<usize>, Error> {
        let operation = &mut Operation::start(self, observer);
        let found = find(view, filter, operation).await?;
        let _permit = operation
            .permit_if(found.len() > LIGHT_MESSAGES_MAX, view.account().own_account().id())
            .await?;
        // A repeated key breaks no tie.
        let mut criteria: Vec<SortCriterion> = Vec::new();
        for criterion in order {
            if criteria.iter().all(|earlier| earlier.key != criterion.key) {
                criteria.push(*criterion);
            }
        }
        let (keys, mut sorter) = (
            Vec::from_iter(criteria.iter().map(|by| Key::Sort(by.key))),
            Sorter::default(),
        );
        visit_keys(view, &found, &keys, operation, |position, keys| {
            sorter.add(position, criteria.iter().map(|by| by.reverse).zip(keys.iter().copied()))
        })
        .await?;
        run_blocking(|| sorter.into_order()).await
    }
}

/// A radix sort that compares eight bytes at a time, so that comparisons do not follow pointers.
#[derive(Default)]
pub struct Sorter {
    /// All keys, one after the other. No key is the beginning of another one.
    bytes: Vec<u8>,
    entries: Vec<Entry>,
}

struct Entry {
    /// The bytes of the key that are being compared.
    digit: u64,
    position: u32,
    /// The range of the key's remaining bytes in [`Sorter::bytes`].
    start: u32,
    end: u32,
}

const _: () = assert!(SORT_BYTES_MAX < u32::MAX as usize / 2);

impl Sorter {
    /// Each key comes with whether it sorts in reverse.
    pub fn add<'k>(&mut self, position: usize, keys: impl Iterator<Item = (bool, &'k [u8])>) -> Result<(), Error> {
        let start = self.bytes.len();
        for (reverse, key) in keys {
            let mask = if reverse { u8::MAX } else { 0 };
            self.bytes.extend(key.iter().map(|byte| byte ^ mask));
        }
        self.entries.push(Entry {
            digit: 0,
            position: position as u32,
            start: start as u32,
            end: self.bytes.len() as u32,
        });
        if self.bytes.len() + size_of_val(&self.entries[..]) > SORT_BYTES_MAX {
            return Err(LimitExceeded::SortMemory.into());
        }
        Ok(())
    }

    /// Returns the positions of the messages, sorted by their keys. The sort is stable.
    pub fn into_order(mut self) -> Vec<usize> {
        // Each slice has entries whose keys are equal so far.
        let mut ties = vec![&mut self.entries[..]];
        while let Some(entries) = ties.pop() {
            for entry in entries.iter_mut() {
                let (rest, mut digit) = (&self.bytes[entry.start as usize..entry.end as usize], [0; 8]);
                let len = rest.len().min(digit.len());
                digit[..len].copy_from_slice(&rest[..len]);
                entry.digit = u64::from_be_bytes(digit);
                entry.start += len as u32;
            }
            entries.sort_unstable_by_key(|entry| (entry.digit, entry.position));
            let runs = entries.chunk_by_mut(|one, next| one.digit == next.digit);
            ties.extend(runs.filter(|run| run.len() > 1 && run[0].start < run[0].end));
        }
        self.entries.iter().map(|entry| entry.position as usize).collect()
    }
}
