//! Calendar files, which have many objects in one `VCALENDAR`.

mod decode;
mod export;
mod repair;
mod sections;
mod split;

pub use self::decode::{decode, decode_part};
pub use self::export::Export;
pub use self::repair::repair;
pub use self::split::{Entry, File, Object, split};
