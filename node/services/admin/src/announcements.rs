//! Adds, lists and withdraws the announcements on the service page.

use admin_api::{AddAnnouncement, AnnouncementRow, Done, ListAnnouncements, WithdrawAnnouncement};
use cluster_directory::{Announcement, Read};

use super::CallContext;
use super::failure::ApiError;

pub(super) async fn add(node: CallContext, call: AddAnnouncement) -> Result<u64, ApiError> {
    let text = call.text.trim().replace("\r\n", "\n");
    if text.is_empty() {
        return Err(ApiError::refused("the announcement is empty"));
    }
    if let Some(character) = text
        .chars()
        .find(|character| character.is_control() && !matches!(character, '\n' | '\t'))
    {
        return Err(ApiError::refused(format_args!(
            "the announcement has the control character {}: write plain text",
            character.escape_unicode()
        )));
    }
    Ok(node.directory.add_announcement(text).await?)
}

pub(super) async fn withdraw(
    node: CallContext,
    WithdrawAnnouncement { number }: WithdrawAnnouncement,
) -> Result<Done, ApiError> {
    let command = cluster_directory::WithdrawAnnouncement { number };
    node.directory.change(command).await?;
    Ok(Done {})
}

pub(super) async fn list(node: CallContext, _: ListAnnouncements) -> Result<Vec<AnnouncementRow>, ApiError> {
    let announcements = node.directory.announcements(Read::Fresh).await?;
    let row = |Announcement { number, time_ms, text }| AnnouncementRow { number, time_ms, text };
    Ok(announcements.into_iter().map(row).collect())
}
