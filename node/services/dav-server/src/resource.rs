//! What exists at a URL.

use std::sync::Arc;

use mail_model::CollectionKind;

use crate::Result;
use crate::collection::{Collection, Item};
use crate::failure::not_found;
use crate::path::Target;
use crate::principal::Principal;
use crate::scope::Scope;

pub(crate) enum Resource {
    /// What every account has: everything above its collections, and the outbox.
    Fixed(Target),
    OtherPrincipal(Principal),
    Collection(Arc<Collection>),
    Item(Arc<Collection>, Item),
}

impl Resource {
    pub(crate) fn target(&self) -> Target {
        match self {
            Self::Fixed(target) => target.clone(),
            Self::OtherPrincipal(principal) => Target::OtherPrincipal(principal.owner.clone()),
            Self::Collection(collection) => collection.target(),
            Self::Item(collection, item) => collection.target_of(&item.name),
        }
    }

    /// The collection that it is, or is in.
    pub(crate) fn collection(&self) -> Option<&Arc<Collection>> {
        match self {
            Self::Fixed(_) | Self::OtherPrincipal(_) => None,
            Self::Collection(collection) | Self::Item(collection, _) => Some(collection),
        }
    }

    /// The kind of [`Self::collection`].
    pub(crate) fn kind(&self) -> Option<CollectionKind> {
        self.collection().map(|collection| collection.kind)
    }
}

impl Scope {
    pub(crate) async fn find(&self, target: &Target, with_data: bool) -> Result<Option<Resource>> {
        Ok(match target {
            Target::Collection(_, name) => self.collection(name).await?.map(Resource::Collection),
            Target::Item(_, collection, name) => match self.collection(collection).await? {
                Some(collection) => {
                    let item = collection.item(self, name, with_data).await?;
                    item.map(|item| Resource::Item(collection, item))
                }
                None => None,
            },
            Target::OtherPrincipal(address) => {
                let principal = Box::pin(self.other_principal(address)).await?;
                principal.map(Resource::OtherPrincipal)
            }
            fixed => Some(Resource::Fixed(fixed.clone())),
        })
    }

    /// Like [`Self::find`], with 404 if there is nothing.
    pub(crate) async fn resource(&self, target: &Target, with_data: bool) -> Result<Resource> {
        self.find(target, with_data).await?.ok_or_else(not_found)
    }

    /// The members of a [`Resource::Fixed`].
    pub(crate) async fn members(&self, target: &Target) -> Result<Vec<Resource>> {
        let mut collections = Vec::new();
        let fixed = match target {
            Target::Site => vec![Target::Root],
            Target::Root => {
                let homes = self.kinds.iter().copied().map(Target::Homes);
                [Target::Principals].into_iter().chain(homes).collect()
            }
            Target::Principals => vec![Target::Principal],
            Target::Homes(kind) => vec![Target::Home(*kind)],
            Target::Home(kind) => {
                collections = self.collections().await?;
                Vec::from_iter((*kind == CollectionKind::Calendars).then_some(Target::Outbox))
            }
            _ => Vec::new(),
        };
        let collections = collections.into_iter().map(Resource::Collection);
        Ok(collections.chain(fixed.into_iter().map(Resource::Fixed)).collect())
    }
}
