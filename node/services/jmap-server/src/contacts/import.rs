//! `ContactCard/import`, an extension: merges an uploaded file of contacts into the account, as `holdfast contacts import` does.
//!
//! Invariant: a card is written together with its origins, and only if it is as it was read. After a conflict, the plan is made
//! again from what the account has then. So a repeated call changes nothing, or finishes an interrupted one.

use std::collections::HashSet;

use encoding_rs::Encoding;
use jmap_wire::{Arguments, MethodError, Object};
use mail_model::{CollectionId, Footprint};
use mailstore::command::{CollectionOutcome, CollectionRejection};
use mailstore::front::Freshness;
use mailstore::query::Item;
use mailstore::record::DataKind;
use serde_json::{Value, json};
use tokio::sync::OwnedSemaphorePermit;
use user_files::contacts::{self, ContactFile, ReadError, ReadOptions, estimated_memory};
use user_files::date::DateOrder;

use super::import_plan::{Plan, Report, Target, shortened};
use super::in_background;
use crate::call::Call;
use crate::error::{Failure, Result};
use crate::limits::{JMAP_ATTEMPTS_MAX, JMAP_CONTACT_FILE_BYTES_MAX, JMAP_CONTACT_IMPORT_MEMORY_BYTES_MAX};
use crate::set_call::SetCall;

/// What a running import takes of the node. Background work owns it, because that work goes on if the request is dropped.
struct Reservation {
    _permit: OwnedSemaphorePermit,
    memory: net::budget::Upload,
    /// The estimated memory of the parsed file and of the cards that are planned from it.
    file_bytes: usize,
}

impl Reservation {
    /// Charges the file, and `card_bytes` for the cards of the account.
    fn charge(&mut self, card_bytes: usize) -> Result<()> {
        let footprint = Footprint {
            memory_bytes: (self.file_bytes + card_bytes) as u64,
            disk_bytes: 0,
        };
        let charged = self.memory.charge(footprint);
        charged.map_err(|_| Failure::new("serverUnavailable", "the server is short of memory, try again later"))
    }
}

pub(crate) async fn import(call: &mut Call<'_>, mut arguments: Arguments) -> Result {
    // Every session has the capability of this method, also one that may not use contacts.
    if !call.jmap.has_contacts(call.user) {
        return Err(Failure::new("unknownMethod", "this session has no contacts"));
    }
    // The history of imports is the owner's, and without it a repeated import would duplicate cards.
    if call.account.is_shared() {
        return Err(Failure::new(
            "forbidden",
            "import the file into your own account, and copy the cards",
        ));
    }
    let blob_id: String = arguments.required("blobId")?;
    let book_id: Option<String> = arguments.optional("addressBookId")?;
    let file_name: Option<String> = arguments.optional("fileName")?;
    let includes_deleted: Option<bool> = arguments.optional("includeDeleted")?;
    let options = take_options(&mut arguments)?;
    arguments.finish()?;
    let book = book_id.map_or(Some(CollectionId::default()), |id| {
        CollectionId::parse(&call.resolve(id))
    });
    let book = book.ok_or_else(no_such_book)?;
    let (file, reservation) = match read_file(call, &blob_id, options).await? {
        (Ok(file), reservation) => (file, reservation),
        (Err(error), _) => return unreadable(error),
    };
    let target = Target {
        book,
        file_name: shortened(file_name.as_deref().unwrap_or("upload")),
        import_ms: jiff::Timestamp::now().as_millisecond().unsigned_abs(),
        includes_deleted: includes_deleted.unwrap_or(false),
    };
    let source = file.source;
    Ok(merge(call, file, target, reservation)
        .await?
        .into_response(Some(source)))
}

/// Takes the argument `charset`, which is that of a file that is not in Unicode.
pub(crate) fn take_charset(arguments: &mut Arguments) -> Result<Option<&'static Encoding>, MethodError> {
    let encoding = arguments.optional::<String>("charset")?.map(|label| {
        Encoding::for_label_no_replacement(label.as_bytes())
            .ok_or_else(|| MethodError::invalid("charset is not a label such as windows-1252"))
    });
    encoding.transpose()
}

fn take_options(arguments: &mut Arguments) -> Result<ReadOptions> {
    let encoding = take_charset(arguments)?;
    let date_order = match arguments.optional::<String>("dateOrder")?.as_deref() {
        None => None,
        Some("dmy") => Some(DateOrder::Dmy),
        Some("mdy") => Some(DateOrder::Mdy),
        Some(_) => return Err(MethodError::invalid("dateOrder is dmy or mdy").into()),
    };
    Ok(ReadOptions {
        encoding,
        date_order,
        memory_bytes_max: Some(JMAP_CONTACT_IMPORT_MEMORY_BYTES_MAX),
    })
}

pub(crate) fn no_such_book() -> Failure {
    MethodError::invalid("addressBookId names no address book").into()
}

fn file_too_large() -> Failure {
    Failure::new("requestTooLarge", "the file is too large; split it")
}

async fn read_file(
    call: &Call<'_>,
    blob_id: &str,
    options: ReadOptions,
) -> Result<(Result<ContactFile, ReadError>, Reservation)> {
    let blob = call.blob(blob_id).await?;
    let blob = blob.ok_or_else(|| Failure::new("blobNotFound", "there is no such file; upload it again"))?;
    if blob.stored_bytes() > JMAP_CONTACT_FILE_BYTES_MAX {
        return Err(file_too_large());
    }
    let permit = call.jmap.imports.clone().acquire_owned().await;
    let mut reservation = Reservation {
        _permit: permit.expect("the semaphore is never closed"),
        memory: call.charge_memory(0)?,
        file_bytes: 0,
    };
    let loaded = call.load(blob).await?;
    let read = in_background(move || {
        let bytes = &loaded.bytes;
        reservation.file_bytes = 2 * estimated_memory(bytes).min(JMAP_CONTACT_IMPORT_MEMORY_BYTES_MAX);
        reservation.charge(0)?;
        let file = contacts::read(bytes, options);
        // Without this, the closure would capture the bytes and not their charge.
        drop(loaded);
        if file.as_ref().is_ok_and(has_several_owners) {
            let description = "the table has the contacts of several users; remove the rows of the others, or the column user or owner";
            return Err(Failure::new("notParsable", description));
        }
        Ok((file, reservation))
    });
    read.await?
}

fn has_several_owners(file: &ContactFile) -> bool {
    let owners = file.entries.iter().filter_map(|entry| entry.owner.as_deref());
    HashSet::<String>::from_iter(owners.filter(|owner| !owner.is_empty()).map(str::to_lowercase)).len() > 1
}

/// An unknown charset gives a response, because a method error has no room for the samples.
fn unreadable(error: ReadError) -> Result {
    match error {
        ReadError::UnknownCharset(unknown) => {
            let samples = unknown.samples().into_iter();
            let samples = Object::from_iter(samples.map(|(label, text)| (label.to_owned(), Value::from(text))));
            let mut response = Report::default().into_response(None);
            response["unknownCharset"] = json!(samples);
            Ok(response)
        }
        ReadError::TooLarge => Err(file_too_large()),
        other => Err(Failure::new(
            "notParsable",
            format!("the file cannot be read: {other:#}"),
        )),
    }
}

async fn merge(
    call: &mut Call<'_>,
    mut file: ContactFile,
    target: Target,
    mut reservation: Reservation,
) -> Result<Report> {
    let mut set = SetCall::begin(call, DataKind::Card, None).await?;
    let mut attempts = 0;
    loop {
        let books = call.account.books().list(Freshness::Latest).await?.collections;
        if !books.iter().any(|book| book.id == target.book) {
            return Err(no_such_book());
        }
        let (cards, target) = (all_cards(call, &mut reservation).await?, target.clone());
        let deleted = deleted_entries(call, &target).await?;
        let mut plan;
        (plan, file, reservation) =
            in_background(move || (Plan::new(&file, &cards, deleted, &target), file, reservation)).await?;
        let outcomes = set.run_collections(call, std::mem::take(&mut plan.operations)).await?;
        attempts += 1;
        if attempts == JMAP_ATTEMPTS_MAX || !outcomes.iter().any(is_conflict) {
            return Ok(plan.finish(&file, &outcomes));
        }
    }
}

fn is_conflict(outcome: &CollectionOutcome) -> bool {
    use CollectionRejection::{ConditionFailed, NoSuchCollection, NoSuchItem, UidConflict};
    matches!(
        outcome,
        CollectionOutcome::Rejected(ConditionFailed | NoSuchCollection | NoSuchItem | UidConflict(_))
    )
}

/// The checksums of the entries to leave out.
async fn deleted_entries(call: &Call<'_>, target: &Target) -> Result<Vec<u64>> {
    let (mut checksums, mut after) = (Vec::new(), None);
    if target.includes_deleted {
        return Ok(checksums);
    }
    loop {
        let page = call.account.books().deleted_entries_after(after).await?;
        let Some((last, _)) = page.last() else {
            return Ok(checksums);
        };
        after = Some(*last);
        checksums.extend(page.into_iter().flat_map(|(_, row)| row));
    }
}

async fn all_cards(call: &Call<'_>, reservation: &mut Reservation) -> Result<Vec<Item>> {
    let (mut cards, mut bytes) = (Vec::<Item>::new(), 0);
    loop {
        let page = call.next_cards(cards.last().map(|card| card.row.clone()), true).await?;
        if page.is_empty() {
            return Ok(cards);
        }
        let contents = page.iter().filter_map(|card| card.data.as_ref());
        bytes += contents
            .map(|data| estimated_memory(data.text.as_bytes()))
            .sum::<usize>();
        if bytes > JMAP_CONTACT_IMPORT_MEMORY_BYTES_MAX {
            let description = "the address books are too large to compare; ask an administrator to import the file";
            return Err(Failure::new("requestTooLarge", description));
        }
        reservation.charge(bytes)?;
        cards.extend(page);
    }
}
