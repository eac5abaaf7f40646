//! Records what an import has changed in a card, and takes it back.

use mail_model::{ImportUndo, ItemOrigin, Splice};

use crate::VCard;

/// The checksum that origins have of a text. It has 53 bits, so that a JSON number holds it exactly.
#[must_use]
pub fn checksum(text: &str) -> u64 {
    let hash = blake3::hash(text.as_bytes());
    u64::from_be_bytes(std::array::from_fn(|index| hash.as_bytes()[index])) >> 11
}

/// The replacements that turn `after` into `before`, from which it differs by replaced lines and by lines at its end.
pub(crate) fn splices(after: &VCard, before: &VCard) -> Vec<Splice> {
    let (mut splices, mut start) = (Vec::<Splice>::new(), after.head_bytes());
    for (index, line) in after.lines().iter().enumerate() {
        let (new, old) = (
            line.as_str(),
            before.lines().get(index).map_or("", |line| line.as_str()),
        );
        let end = start + new.len();
        if new != old {
            let same = new
                .bytes()
                .zip(old.bytes())
                .take_while(|(one, other)| one == other)
                .count();
            let same = old.floor_char_boundary(same);
            let (start, end, text) = ((start + same) as u32, end as u32, old[same..].to_owned());
            match splices.last_mut().filter(|last| last.end == start) {
                Some(last) => (last.end, last.text) = (end, std::mem::take(&mut last.text) + &text),
                None => splices.push(Splice { start, end, text }),
            }
        }
        start = end;
    }
    splices
}

pub(crate) fn apply(text: &str, splices: &[Splice]) -> Option<String> {
    let (mut result, mut from) = (String::new(), 0);
    for splice in splices {
        result.extend([text.get(from..splice.start as usize)?, &splice.text]);
        from = splice.end as usize;
    }
    Some(result + text.get(from..)?)
}

/// What takes an import out of one card.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Undo {
    /// The import has not touched the card.
    Nothing,
    /// It has created the card.
    Delete,
    /// The vCard and the origins before it.
    Restore(String, Vec<ItemOrigin>),
    /// Somebody has edited the card since.
    Edited,
    /// This later import has to be undone first.
    ImportedAgain(u64),
}

/// Finds out how to take the import with this ID out of a card.
#[must_use]
pub fn undo(vcard: &str, origins: &[ItemOrigin], import_ms: u64) -> Undo {
    let Some(first) = origins.iter().position(|origin| origin.import_ms == import_ms) else {
        return Undo::Nothing;
    };
    let mut text = vcard.to_owned();
    for origin in origins[first..].iter().rev() {
        let former = match &origin.undo {
            _ if origin.result != checksum(&text) => None,
            _ if origin.import_ms != import_ms => return Undo::ImportedAgain(origin.import_ms),
            ImportUndo::Delete => return Undo::Delete,
            ImportUndo::Edit(splices) => apply(&text, splices),
        };
        let Some(former) = former else { return Undo::Edited };
        text = former;
    }
    Undo::Restore(text, origins[..first].to_vec())
}
