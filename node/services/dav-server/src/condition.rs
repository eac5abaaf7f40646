//! Conditional requests: `If-Match` and `If-None-Match` (RFC 9110 13.1), `If` (RFC 4918 10.4, RFC 6578 5), and
//! `If-Schedule-Tag-Match` (RFC 6638 8.3).

use dav_wire::caldav::ScheduleTag;
use dav_wire::{EntityTags, IfList, IfTest};
use mail_model::{CollectionKind, ItemTag};
use mailstore::command::{ItemCondition, Tags};

use crate::failure::condition_failed;
use crate::message::entity_tag;
use crate::path::Target;
use crate::resource::Resource;
use crate::scope::Scope;
use crate::{Headers, Result};

impl Headers {
    /// A tag that is not one of ours matches no item.
    pub(crate) fn tag_condition(&self) -> ItemCondition {
        let tags = |tags: EntityTags<'_>| match tags {
            EntityTags::Any => Tags::Any,
            EntityTags::OneOf(tags) => Tags::OneOf(tags.into_iter().filter_map(ItemTag::parse).collect()),
        };
        ItemCondition {
            if_match: self.if_match.as_deref().map(EntityTags::strong).map(tags),
            if_none_match: self.if_none_match.as_deref().map(EntityTags::weak).map(tags),
            if_schedule_tag: None,
        }
    }

    /// The condition of a change. That of an event may include its schedule tag.
    pub(crate) fn change_condition(&self, kind: CollectionKind) -> Result<ItemCondition> {
        let mut condition = self.tag_condition();
        if let (Some(header), CollectionKind::Calendars) = (&self.if_schedule_tag, kind) {
            let tag = ItemTag::parse(ScheduleTag::of_condition(header).0);
            condition.if_schedule_tag = Some(tag.ok_or_else(condition_failed)?);
        }
        Ok(condition)
    }

    /// Checks the condition for a collection that exists. It has no entity tag.
    pub(crate) fn check_for_collection(&self) -> Result<()> {
        let condition = self.tag_condition();
        let fails = matches!(condition.if_match, Some(Tags::OneOf(_))) || condition.if_none_match == Some(Tags::Any);
        if fails { Err(condition_failed()) } else { Ok(()) }
    }
}

pub(crate) async fn check_if_header(scope: &Scope, requested: &Target, header: &str) -> Result<()> {
    for list in IfList::parse(header)? {
        let target = (list.resource).map_or_else(|| Some(requested.clone()), |href| scope.target_of("/", href));
        let resource = match target {
            Some(target) => scope.find(&target, false).await?,
            None => None,
        };
        if (list.tests.iter()).all(|(test, needed)| passes(resource.as_ref(), *test) == *needed) {
            return Ok(());
        }
    }
    Err(condition_failed())
}

fn passes(resource: Option<&Resource>, test: IfTest<'_>) -> bool {
    match (resource, test) {
        (Some(Resource::Collection(collection)), IfTest::Token(token)) => {
            collection.sync_token().is_some_and(|it| it.to_string() == token)
        }
        (Some(Resource::Item(_, item)), IfTest::Tag(tag)) => entity_tag(item.tag) == tag,
        _ => false,
    }
}
