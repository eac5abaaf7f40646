//! Copies the posts of an mbox or a Maildir into the archive of a list, and stores their old URLs.
//!
//! The files are read twice: first for the ids of the posts, then for those posts that no import has brought yet.

use std::collections::{BTreeSet, HashMap};
use std::fs::File;
use std::io::Read;
use std::path::Path;

use admin_api::mailing_lists::{OldPath, SetOldUrls};
use anyhow::{Context, ensure};
use flate2::read::MultiGzDecoder;
use futures::future::BoxFuture;
use mail_model::{FlagSet, Uid};
use mail_transfer::protocol::Numbers;
use mail_transfer::source::{Catalog, FileSource, Item, Problem, Selection, Source, SourceFolder};
use mail_transfer::{CopyOptions, Error, Progress, ReadOptions};
use mailing_list::PostHeader;
use mailing_list::archive::{post_id, post_id_without_message_id};
use mailing_list::limits::OLD_URLS_PER_CALL;
use mailman::pipermail;
use tempfile::NamedTempFile;
use tokio::task::spawn_blocking;

use super::apply::Target;
use super::plan::{DroppedRow, post_time_s};
use super::report::ListReport;
use crate::command::transfer::endpoint::RemoteEndpoint;
use crate::limits::PROGRESS_REDRAW_INTERVAL;

/// The name of `mailstore`'s `ListFolder::Archive`. The tool does not link that crate.
const ARCHIVE_FOLDER: &str = "Archive";

/// The posts of an archive, in its order.
#[derive(Default)]
struct Posts {
    uids: Vec<Uid>,
    ids: Vec<String>,
    headers: Vec<pipermail::PostHeader>,
}

pub(super) async fn import(
    target: &Target<'_>,
    path: &Path,
    pages: Option<&Path>,
    report: &mut ListReport,
) -> anyhow::Result<()> {
    let context = || format!("read {}", path.display());
    target.run.bar.set_message(format!("{}: reading posts", target.address));
    let unpacked = unpack(path).await.with_context(context)?;
    let plain_path = unpacked.as_ref().map_or(path, |file| file.path());
    let mut files = FileSource::new(plain_path.to_owned(), ReadOptions::default());
    let posts = scan(&mut files, report).await.with_context(context)?;
    let keys = Vec::from_iter(posts.ids.iter().map(|id| format!("post/{id}")));
    let (mut wanted, mut new_keys) = (BTreeSet::new(), Vec::new());
    let were_imported = target.were_imported(&keys).await?;
    for ((uid, key), was_imported) in posts.uids.iter().zip(keys).zip(were_imported) {
        if !was_imported {
            wanted.insert(*uid);
            new_keys.push(key);
        }
    }
    let added = if target.run.is_dry_run || wanted.is_empty() {
        wanted.len()
    } else {
        let added = Box::pin(copy(target, NewPosts { files, wanted })).await?;
        target.mark_imported(&new_keys).await?;
        added
    };
    report.posts_added += added;
    report.posts_skipped += posts.uids.len() - added;
    match pages {
        Some(pages) => Box::pin(import_old_urls(target, pages, posts, report)).await,
        None => Ok(()),
    }
}

/// Decompresses a gzip file into a temporary file that only this user can read. `None` for anything else.
async fn unpack(path: &Path) -> anyhow::Result<Option<NamedTempFile>> {
    let mut magic = [0; 2];
    if File::open(path)?.read_exact(&mut magic).is_err() || magic != [0x1f, 0x8b] {
        return Ok(None);
    }
    let unpacked = tempfile::Builder::new().suffix(".mbox").tempfile()?;
    let (mut from, mut to) = (MultiGzDecoder::new(File::open(path)?), unpacked.reopen()?);
    let copied = spawn_blocking(move || std::io::copy(&mut from, &mut to)).await?;
    copied.with_context(|| format!("decompress it to {}", unpacked.path().display()))?;
    Ok(Some(unpacked))
}

async fn scan(files: &mut FileSource, report: &mut ListReport) -> anyhow::Result<Posts> {
    let mut record = |problem: Problem| match problem {
        Problem::Missing(text) | Problem::Shortened(_, text) => report.missing.push(text),
        Problem::Note(text) => report.notes.push(text),
    };
    let catalog = files.catalog().await?;
    let count = catalog.folders.len();
    ensure!(count == 1, "it has {count} folders; name one mbox file, or one Maildir");
    catalog.problems.into_iter().for_each(&mut record);
    files.open(0, Selection::From(Uid::MIN)).await?;
    let (mut posts, mut first_header_ids) = (Posts::default(), HashMap::new());
    loop {
        match files.next().await? {
            Item::Message(message) => {
                let bytes = &message.bytes;
                let message_id = PostHeader::read(bytes).message_id();
                let header_id = post_id_without_message_id(bytes);
                // As in the archive's index, another post with the same Message-ID is named after its header.
                let is_first =
                    |id: &String| *first_header_ids.entry(id.clone()).or_insert_with(|| header_id.clone()) == header_id;
                let id = message_id.map(|id| post_id(&id)).filter(is_first).unwrap_or(header_id);
                posts.uids.push(message.entry.uid);
                posts.ids.push(id);
                posts.headers.push(pipermail::PostHeader::parse(bytes));
            }
            Item::Problem(problem) => record(problem),
            Item::End(_) => return Ok(posts),
        }
    }
}

/// Returns how many posts were added. An interrupted import has left the others.
async fn copy(target: &Target<'_>, mut source: NewPosts) -> anyhow::Result<usize> {
    let (count, progress, options) = (source.wanted.len(), Progress::default(), CopyOptions::default());
    let endpoint = RemoteEndpoint::new(target.run.client, target.address);
    let display = async {
        loop {
            let message = format!("{}: {} of {count} posts", target.address, progress.messages());
            target.run.bar.set_message(message);
            tokio::time::sleep(PROGRESS_REDRAW_INTERVAL).await;
        }
    };
    let copied = tokio::select! {
        copied = Box::pin(mail_transfer::copy(&mut source, &endpoint, &options, &progress)) => copied,
        never = display => never,
    };
    let copied = copied.context("copy the posts")?;
    ensure!(
        copied.sum(|folder| folder.messages) == count as u64,
        "the archive has changed while it was read; repeat the import"
    );
    Ok(usize::try_from(copied.sum(|folder| folder.added))?)
}

async fn import_old_urls(
    target: &Target<'_>,
    pages: &Path,
    posts: Posts,
    report: &mut ListReport,
) -> anyhow::Result<()> {
    target.run.bar.set_message(format!("{}: old URLs", target.address));
    let (dir, Posts { ids, headers, .. }) = (pages.to_owned(), posts);
    let links = spawn_blocking(move || pipermail::read_links(&dir, &headers)).await??;
    if let Some(first) = links.unmatched.first() {
        report.notes.push(format!(
            "old pages whose post is not in the mbox, and whose URL leads nowhere: {}, such as {first}",
            links.unmatched.len()
        ));
    }
    let shown = BTreeSet::from_iter(links.pages.iter().map(|page| &ids[page.post]));
    let without_page = ids.iter().filter(|id| !shown.contains(id)).count();
    if without_page > 0 {
        let row = DroppedRow {
            setting: "the absence of pages".to_owned(),
            value: without_page.to_string(),
            remark: "check: these posts of the mbox have no page in pipermail, perhaps on purpose, and get one here"
                .to_owned(),
            needs_check: true,
        };
        report.dropped.insert(0, row);
    }
    let same_numbers = links.pages.chunk_by(|one, other| one.number == other.number);
    let pages = same_numbers.flat_map(|pages| {
        pages.iter().map(|page| match pages.len() {
            1 => (OldPath::Page(page.number.into()), page.post),
            _ => (OldPath::File(page.path.clone()), page.post),
        })
    });
    let attachments = links.attachments.into_iter();
    let all = pages.chain(attachments.map(|(path, post)| (OldPath::File(path), post)));
    let urls = Vec::from_iter(all.map(|(path, post)| (path, ids[post].clone())));
    if !target.run.is_dry_run {
        for batch in urls.chunks(OLD_URLS_PER_CALL) {
            let (list, old_urls) = (target.list(), batch.to_vec());
            let call = SetOldUrls { list, old_urls };
            Box::pin(target.run.client.call_with_retries(&call)).await?;
        }
    }
    report.old_urls += urls.len();
    Ok(())
}

/// Some of the posts of an archive, as a folder without numbers and flags.
struct NewPosts {
    files: FileSource,
    wanted: BTreeSet<Uid>,
}

impl Source for NewPosts {
    fn catalog(&mut self) -> BoxFuture<'_, Result<Catalog, Error>> {
        Box::pin(async move {
            let folder = SourceFolder {
                name: vec![ARCHIVE_FOLDER.to_owned()],
                special_use: None,
                view: None,
            };
            Ok(Catalog {
                folders: vec![folder],
                ..Catalog::default()
            })
        })
    }

    fn bytes(&mut self, folder: usize) -> BoxFuture<'_, Result<u64, Error>> {
        Box::pin(async move { self.files.bytes(folder).await })
    }

    fn open(&mut self, folder: usize, selection: Selection) -> BoxFuture<'_, Result<Option<Numbers>, Error>> {
        Box::pin(async move {
            let mut uids = self.wanted.clone();
            uids.retain(|uid| selection.contains(*uid));
            self.files.open(folder, Selection::Only(uids)).await?;
            Ok(None)
        })
    }

    fn next(&mut self) -> BoxFuture<'_, Result<Item, Error>> {
        Box::pin(async move {
            let mut item = self.files.next().await?;
            if let Item::Message(message) = &mut item {
                let date_s = pipermail::PostHeader::parse(&message.bytes).date;
                message.entry.date.utc_seconds = post_time_s(date_s, message.entry.date.utc_seconds);
                (message.entry.flags, message.uidl) = (FlagSet::default(), None);
            }
            Ok(item)
        })
    }
}
