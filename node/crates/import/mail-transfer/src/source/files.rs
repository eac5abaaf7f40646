//! Mailbox files as a source. A thread reads ahead while the previous messages are uploaded.

use std::collections::VecDeque;
use std::io::Read;
use std::path::PathBuf;

use futures::future::BoxFuture;
use mail_files::{Folder, FolderReader, ReadOptions};
use tokio::sync::mpsc;
use tokio::task::spawn_blocking;

use super::{Acl, Catalog, Item, Problem, Selection, Source, SourceFolder, special_use};
use crate::error::Error;
use crate::limits::{BATCH_BYTES, BATCH_MESSAGES, READ_AHEAD_BATCHES};
use crate::protocol::{Entry, Message, Numbers};
use crate::report::listing;

/// The mailbox files at one path.
pub struct FileSource {
    path: PathBuf,
    options: ReadOptions,
    folders: Vec<Folder>,
    batch: VecDeque<Item>,
    batches: Option<mpsc::Receiver<VecDeque<Item>>>,
}

impl FileSource {
    /// Reads nothing yet.
    #[must_use]
    pub fn new(path: PathBuf, options: ReadOptions) -> Self {
        Self {
            path,
            options,
            folders: Vec::new(),
            batch: VecDeque::new(),
            batches: None,
        }
    }
}

impl From<mail_files::Problem> for Problem {
    fn from(problem: mail_files::Problem) -> Self {
        if problem.is_loss {
            Self::Missing(problem.to_string())
        } else {
            Self::Note(problem.to_string())
        }
    }
}

impl Source for FileSource {
    fn catalog(&mut self) -> BoxFuture<'_, Result<Catalog, Error>> {
        Box::pin(async move {
            let (path, options) = (self.path.clone(), self.options.clone());
            let store = spawn_blocking(move || mail_files::open(&path, &options)).await?;
            let store = store.map_err(|error| Error::Permanent(error.to_string()))?;
            self.folders = store.folders;
            let folders = self.folders.iter().map(|folder| SourceFolder {
                name: folder.name.clone(),
                special_use: folder.special_use,
                view: None,
            });
            let mut folders = Vec::from_iter(folders);
            let has_losses = store.problems.iter().any(|problem| problem.is_loss);
            let mut problems = Vec::from_iter(store.problems.into_iter().map(Problem::from));
            if has_losses {
                let advice = "--exclude-path leaves out a file or directory that you do not need";
                problems.push(Problem::Note(advice.to_owned()));
            }
            problems.extend(special_use::infer(&mut folders));
            let ignored = Vec::from_iter(store.ignored.iter().map(|path| path.display().to_string()));
            problems.extend(listing("files in which no mail was recognized", &ignored).map(Problem::Note));
            Ok(Catalog {
                folders,
                subscriptions: store.subscriptions,
                problems,
                is_live: false,
            })
        })
    }

    fn bytes(&mut self, folder: usize) -> BoxFuture<'_, Result<u64, Error>> {
        Box::pin(async move { Ok(self.folders[folder].bytes) })
    }

    fn open(&mut self, folder: usize, selection: Selection) -> BoxFuture<'_, Result<Option<Numbers>, Error>> {
        Box::pin(async move {
            let folder = self.folders[folder].clone();
            let path = folder.path.clone();
            let reader = spawn_blocking(move || folder.read()).await?;
            let reader = reader.map_err(|problem| Error::UnreadableFolder(problem.to_string()))?;
            let numbers = reader.uid_validity().map(|uid_validity| Numbers {
                uid_validity,
                uid_next: reader.uid_next(),
                highest_modseq: None,
            });
            let (sender, batches) = mpsc::channel(READ_AHEAD_BATCHES);
            (self.batch, self.batches) = (VecDeque::new(), Some(batches));
            spawn_blocking(move || read_folder(reader, &path.display().to_string(), &selection, &sender));
            Ok(numbers)
        })
    }

    fn next(&mut self) -> BoxFuture<'_, Result<Item, Error>> {
        Box::pin(async move {
            if self.batch.is_empty()
                && let Some(batches) = &mut self.batches
            {
                self.batch = batches.recv().await.unwrap_or_default();
            }
            let item = self.batch.pop_front();
            item.ok_or_else(|| Error::Permanent("the thread that reads the files has stopped".to_owned()))
        })
    }

    fn acl(&mut self, index: usize) -> BoxFuture<'_, Result<Option<Acl>, Error>> {
        Box::pin(async move {
            let folder = self.folders[index].clone();
            let entries = spawn_blocking(move || folder.acl()).await?;
            let entries = entries.map_err(|error| Error::UnreadableFolder(error.to_string()))?;
            Ok(entries.map(|entries| Acl {
                entries,
                ..Acl::default()
            }))
        })
    }
}

/// Returns early if nobody receives the batches any more.
fn read_folder(mut reader: FolderReader, path: &str, selection: &Selection, batches: &mpsc::Sender<VecDeque<Item>>) {
    let (mut batch, mut bytes) = (VecDeque::new(), 0);
    for read in reader.by_ref() {
        batch.push_back(match read {
            Ok(message) if !selection.contains(message.uid) => continue,
            Ok(message) => {
                bytes += message.content.size();
                load(message, path)
            }
            Err(problem) => Item::Problem(problem.into()),
        });
        if bytes >= BATCH_BYTES as u64 || batch.len() >= BATCH_MESSAGES {
            bytes = 0;
            if batches.blocking_send(std::mem::take(&mut batch)).is_err() {
                return;
            }
        }
    }
    batch.push_back(Item::End(reader.uid_next()));
    drop(batches.blocking_send(batch));
}

fn load(message: mail_files::Message, path: &str) -> Item {
    let mail_files::Message {
        uid,
        flags,
        date,
        uidl,
        content,
    } = message;
    let mut bytes = Vec::with_capacity(usize::try_from(content.size()).unwrap_or_default());
    match content.reader().and_then(|mut reader| reader.read_to_end(&mut bytes)) {
        Ok(_) => Item::Message(Message {
            entry: Entry { uid, flags, date },
            uidl,
            bytes,
        }),
        Err(error) => Item::Problem(Problem::Missing(format!(
            "{path}: failed to read the message with UID {uid}: {error}"
        ))),
    }
}
