//! Streams an attachment. Whatever type its sender has claimed, a browser gets it as a file to save.

use axum::body::Body;
use futures::stream;
use mail_message::{TransferEncoding, TransferReader};
use mailstore::StoreError;
use mailstore::front::BodyReader;

use super::content::{Layout, file_name, structure_of};
use super::failure::{Failure, Result};
use super::posts;
use super::visit::Visit;
use crate::download::file;

pub(super) async fn download(visit: Visit) -> Result {
    visit.require_archive()?;
    let (list, post) = (&visit.list, [posts::requested(&visit).await?]);
    let details = Box::pin(list.post_messages(&post)).await?.pop();
    let details = details.ok_or_else(|| Failure::not_found("lists-no-such-post"))?;
    let structure = Box::pin(structure_of(&list.account, &details)).await?;
    let index = visit.param("part").parse::<usize>().ok();
    let index = index.filter(|index| Layout::of(&structure).files.contains(index));
    let index = index.ok_or_else(|| Failure::not_found("lists-no-such-attachment"))?;
    let mime = &structure.parts[index].mime;
    let subtype = String::from_utf8_lossy(&mime.subtype).to_ascii_lowercase();
    let has_addresses = ["pkcs7", "pgp", "vcard", "directory", "calendar", "rfc822", "mbox"]
        .iter()
        .any(|kind| subtype.contains(kind));
    if has_addresses || mime.media_type.eq_ignore_ascii_case(b"message") {
        visit.require_addresses()?;
    }
    let range = structure
        .body_range(index, details.cold.prefix.len() as u64)
        .unwrap_or_default();
    let decoder = TransferReader::new(TransferEncoding::of(mime.encoding.as_deref()));
    let pieces = stream::try_unfold(Some((list.account.read(&details, range), decoder)), next_piece);
    Ok(file(
        "application/octet-stream",
        &file_name(&visit, mime),
        Body::from_stream(pieces),
    ))
}

/// `None` after the last piece.
type Source = Option<(BodyReader, TransferReader)>;

async fn next_piece(source: Source) -> std::result::Result<Option<(Vec<u8>, Source)>, StoreError> {
    let Some((mut reader, mut decoder)) = source else {
        return Ok(None);
    };
    let mut piece = Vec::new();
    let Some(bytes) = reader.next().await? else {
        decoder.finish(&mut piece);
        return Ok(Some((piece, None)));
    };
    decoder.push(&bytes, &mut piece);
    Ok(Some((piece, Some((reader, decoder)))))
}
