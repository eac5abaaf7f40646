//! GET and HEAD of an item (RFC 9110 9.3.1, 13.2.2). A card has the text that a report has, although only XML needs a change.

use dav_wire::Method;
use dav_wire::caldav::ScheduleTag;
use mailstore::command::ItemCondition;
use vcard::without_controls;

use crate::failure::{condition_failed, not_allowed};
use crate::message::{entity_tag, media_type, schedule_tag};
use crate::path::Target;
use crate::resource::Resource;
use crate::scope::Scope;
use crate::{Body, Request, Response, Result};

pub(super) async fn run(scope: &Scope, target: &Target, request: &Request) -> Result {
    // Only its text gives the size of an event in a reader's view.
    let is_get = request.method == Method::Get;
    let with_data = is_get || !scope.kind().is_books();
    let Resource::Item(collection, item) = scope.resource(target, with_data).await? else {
        return Err(not_allowed());
    };
    let condition = request.headers.tag_condition();
    let if_match = ItemCondition {
        if_none_match: None,
        ..condition.clone()
    };
    if !if_match.holds(Some(item.tag)) {
        return Err(condition_failed());
    }
    let mut response = Response::empty(304);
    if condition.holds(Some(item.tag)) {
        let mut text = item.text.filter(|_| is_get).unwrap_or_default();
        if collection.kind.is_books() {
            text = without_controls(&text).into_owned();
        }
        response = Response::new(200, media_type(collection.kind), Body::Whole(text.into()));
        response
            .headers
            .extend(item.bytes.map(|bytes| ("content-length", bytes.to_string())));
    }
    response
        .headers
        .extend(item.schedule_tag.map(|tag| (ScheduleTag::HEADER, schedule_tag(tag))));
    Ok(response.with("etag", entity_tag(item.tag)))
}
