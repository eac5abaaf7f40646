//! The sample messages as the source of an import.

use std::collections::VecDeque;

use anyhow::Context;
use futures::future::BoxFuture;
use jiff::ZonedDateTime;
use mail_model::Uid;
use mail_transfer::Error;
use mail_transfer::protocol::{Message, Numbers};
use mail_transfer::source::{Catalog, Item, Selection, Source, SourceFolder};

use super::content::{Folder, Sample};
use super::render;

pub(super) struct SampleSource {
    names: &'static [Folder],
    /// The messages of each folder, oldest first.
    folders: Vec<Vec<Message>>,
    /// What is left of the open folder.
    remaining: VecDeque<Message>,
    uid_next: Uid,
}

impl SampleSource {
    pub(super) fn new(names: &'static [Folder], samples: &[Sample], start: &ZonedDateTime) -> anyhow::Result<Self> {
        let messages_of = |folder: &str| -> anyhow::Result<Vec<Message>> {
            let samples = samples.iter().rev().filter(|sample| sample.folder == folder);
            samples
                .zip((1..).filter_map(Uid::new))
                .map(|(sample, uid)| render::message(sample, uid, start).context(sample.name))
                .collect()
        };
        let folders = names.iter().map(|(name, _)| messages_of(name));
        Ok(Self {
            names,
            folders: folders.collect::<anyhow::Result<_>>()?,
            remaining: VecDeque::new(),
            uid_next: Uid::MIN,
        })
    }
}

impl Source for SampleSource {
    fn catalog(&mut self) -> BoxFuture<'_, Result<Catalog, Error>> {
        Box::pin(async move {
            let folders = self.names.iter().map(|&(name, special_use)| SourceFolder {
                name: name.split('/').map(str::to_owned).collect(),
                special_use,
                view: None,
            });
            Ok(Catalog {
                folders: folders.collect(),
                ..Catalog::default()
            })
        })
    }

    fn bytes(&mut self, folder: usize) -> BoxFuture<'_, Result<u64, Error>> {
        Box::pin(async move {
            Ok(self.folders[folder]
                .iter()
                .map(|message| message.bytes.len() as u64)
                .sum())
        })
    }

    fn open(&mut self, folder: usize, selection: Selection) -> BoxFuture<'_, Result<Option<Numbers>, Error>> {
        Box::pin(async move {
            let messages = &self.folders[folder];
            let selected = messages.iter().filter(|message| selection.contains(message.entry.uid));
            self.remaining = selected.cloned().collect();
            self.uid_next = messages
                .last()
                .and_then(|last| last.entry.uid.next())
                .unwrap_or(Uid::MIN);
            Ok(None)
        })
    }

    fn next(&mut self) -> BoxFuture<'_, Result<Item, Error>> {
        Box::pin(async move {
            Ok(self
                .remaining
                .pop_front()
                .map_or(Item::End(self.uid_next), Item::Message))
        })
    }
}
