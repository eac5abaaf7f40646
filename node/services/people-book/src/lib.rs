//! The people of the site as a read-only address book, for CardDAV and JMAP. It shows what LDAP shows to a person who has logged in.
//! [`PrincipalBook`] lists them together with the teams, for sharing, and [`RoomCache`] knows which shared accounts are rooms.
//!
//! Invariants
//! - A card depends only on its person, so it has the same bytes and tag at every node.
//! - No hidden person, and no account that is not active, has a card.
//!
//! Must not know: any protocol.

mod cache;
mod card;
pub mod limits;
mod principal;
mod rooms;

use std::sync::Arc;

use cluster_directory::{Directory, Unavailable};
use mail_model::ItemTag;
use mailstore::derive_id;

use self::cache::{Cache, Follower, Update, load_accounts};
pub use self::card::PersonCard;
pub use self::principal::{Principal, PrincipalBook, PrincipalKind, Principals};
pub use self::rooms::RoomCache;

/// Loads the book when a client asks for it, and then follows the changes to persons. Cheap to clone.
#[derive(Clone)]
pub struct PeopleBook {
    directory: Directory,
    title: Arc<str>,
    cache: Arc<Cache<People>>,
}

/// The book at one moment.
#[derive(Clone, Debug)]
pub struct People {
    /// Ordered by id.
    pub cards: Vec<PersonCard>,
    /// The hash of all cards.
    pub tag: ItemTag,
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
        let directory = &self.directory.monotonic();
        self.cache.get(directory, Box::pin(Self::load(directory))).await
    }

    async fn load(directory: &Directory) -> Result<People, Unavailable> {
        let mut cards = load_accounts(directory, PersonCard::new).await?;
        cards.sort_unstable_by_key(|card| card.id);
        let tag = tag_of(&cards);
        Ok(People { cards, tag })
    }
}

fn tag_of(cards: &[PersonCard]) -> ItemTag {
    let tags = Vec::from_iter(cards.iter().map(|card| &card.tag.0[..]));
    ItemTag(derive_id(&tags))
}

impl Follower for People {
    const HAS_TEAMS: bool = false;

    fn size(&self) -> usize {
        self.cards.len()
    }

    fn apply(&mut self, update: Update) {
        if update.ids.is_empty() {
            return;
        }
        self.cards.retain(|card| !update.ids.contains(&card.account));
        for card in update.accounts.iter().filter_map(PersonCard::new) {
            let index = self.cards.partition_point(|other| other.id < card.id);
            self.cards.insert(index, card);
        }
        self.tag = tag_of(&self.cards);
    }
}

impl People {
    /// The card whose id has this text, which is also its name without `.vcf`.
    #[must_use]
    pub fn card(&self, id: &str) -> Option<&PersonCard> {
        let id = mail_model::ItemId::parse(id)?;
        let index = self.cards.binary_search_by_key(&id, |card| card.id).ok()?;
        Some(&self.cards[index])
    }
}
