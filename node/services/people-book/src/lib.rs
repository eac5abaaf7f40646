//! The people of the site as a read-only address book, for CardDAV and JMAP. It shows what LDAP shows to a person who has logged in.
//!
//! Invariants
//! - A card depends only on its person, so it has the same bytes and tag at every node.
//! - No hidden person, and no account that is not active, has a card.
//!
//! Must not know: any protocol.

mod card;

use std::sync::Arc;

use cluster_directory::{Directory, Read, TrackPeople, Unavailable};
use mail_model::CardTag;
use mailstore::derive_id;
use tokio::sync::Mutex;

pub use self::card::PersonCard;

/// Loads the book when a client asks for it, and keeps it until a person changes. Cheap to clone.
#[derive(Clone)]
pub struct PeopleBook {
    directory: Directory,
    title: Arc<str>,
    cache: Arc<Mutex<Option<CachedPeople>>>,
}

/// With the directory's version from before they were loaded.
type CachedPeople = (u64, Arc<People>);

/// The book at one moment.
#[derive(Debug)]
pub struct People {
    /// Ordered by id.
    pub cards: Vec<PersonCard>,
    /// The hash of all cards.
    pub tag: CardTag,
}

impl PeopleBook {
    /// A book that clients show under `title`.
    #[must_use]
    pub fn new(directory: Directory, title: &str) -> Self {
        Self {
            directory,
            title: title.into(),
            cache: Arc::default(),
        }
    }

    /// The name that clients show.
    #[must_use]
    pub fn title(&self) -> &str {
        &self.title
    }

    /// The people as this node's replica of the directory has them. Cancel safe.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn people(&self) -> Result<Arc<People>, Unavailable> {
        // The directory counts changes only once somebody has asked for that. Until then nothing is cached. Without a quorum
        // the command times out, so it must not hold the lock.
        if self.directory.people_version(Read::Local).await? == 0 {
            self.directory.change(TrackPeople {}).await.ok();
        }
        // Concurrent requests wait for one load.
        let mut cache = self.cache.lock().await;
        let version = self.directory.people_version(Read::Local).await?;
        if let Some((_, people)) = cache.as_ref().filter(|(cached, _)| *cached == version && version != 0) {
            return Ok(people.clone());
        }
        let people = Arc::new(self.load().await?);
        *cache = Some((version, people.clone()));
        Ok(people)
    }

    async fn load(&self) -> Result<People, Unavailable> {
        let (mut cards, mut after) = (Vec::new(), None);
        loop {
            let page = self.directory.accounts(after, Read::Local).await?;
            after = page.rows.last().filter(|_| page.has_more).map(|row| row.account);
            cards.extend(page.rows.iter().filter_map(PersonCard::new));
            if after.is_none() {
                break;
            }
            tokio::task::yield_now().await;
        }
        cards.sort_unstable_by_key(|card| card.id);
        let tags = Vec::from_iter(cards.iter().map(|card| &card.tag.0[..]));
        let tag = CardTag(derive_id(&tags));
        Ok(People { cards, tag })
    }
}

impl People {
    /// The card whose id has this text, which is also its name without `.vcf`.
    #[must_use]
    pub fn card(&self, id: &str) -> Option<&PersonCard> {
        let id = mail_model::CardId::parse(id)?;
        let index = self.cards.binary_search_by_key(&id, |card| card.id).ok()?;
        Some(&self.cards[index])
    }
}
