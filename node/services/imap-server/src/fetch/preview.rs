//! PREVIEW (RFC 8970). For a message that is not indexed, it is computed from the start of one part, which is fast enough for
//! LAZY too.

use mail_message::{Preview, Structure};
use mailstore::StoreError;

use crate::octets::Octets;

/// The preview of a message; empty if it has no text.
pub(super) async fn read(structure: Option<&Structure>, octets: &Octets) -> Result<String, StoreError> {
    let Some((mut preview, range)) = structure.and_then(|structure| Preview::new(structure, octets.prefix_len()))
    else {
        return Ok(String::new());
    };
    let mut chunks = octets.open(range);
    while let Some(chunk) = chunks.next().await? {
        if preview.push(&chunk) {
            break;
        }
    }
    Ok(preview.finish())
}
