//! A person, a room or a team, as calendar clients see it (RFC 6638 2.4).

use dav_wire::{PrincipalSearch, SearchProperty, UserType};
use mail_model::{AccountId, CollectionKind};

use crate::path::Target;

#[derive(Clone)]
pub(crate) struct Principal {
    /// `None` for a team.
    pub(crate) account: Option<AccountId>,
    /// Its name in URLs.
    pub(crate) owner: String,
    /// The name that people see.
    pub(crate) name: String,
    /// Without `mailto:`. The primary one is the first.
    pub(crate) addresses: Vec<String>,
    pub(crate) user_type: UserType,
}

impl Principal {
    /// The hrefs of `calendar-user-address-set`.
    pub(crate) fn user_addresses(&self) -> Vec<String> {
        Vec::from_iter(self.addresses.iter().map(|address| format!("mailto:{address}")))
    }

    /// The href of its calendar home. Only its own user can read that.
    pub(crate) fn home(&self) -> String {
        Target::Home(CollectionKind::Calendars).href(&self.owner)
    }

    pub(crate) fn matches(&self, search: &PrincipalSearch) -> bool {
        search.matches(self.user_type, |property| self.values(property))
    }

    /// What a search compares. The directory's list has whole names, so each word counts as a first and as a last name.
    fn values(&self, property: SearchProperty) -> Vec<String> {
        match property {
            SearchProperty::DisplayName => vec![self.name.clone()],
            SearchProperty::FirstName | SearchProperty::LastName => {
                self.name.split_whitespace().map(str::to_owned).collect()
            }
            SearchProperty::EmailAddresses => self.addresses.clone(),
            SearchProperty::UserAddresses => self.user_addresses(),
            SearchProperty::UserType => vec![self.user_type.name().to_owned()],
            SearchProperty::CalendarHome => vec![self.home()],
        }
    }
}
