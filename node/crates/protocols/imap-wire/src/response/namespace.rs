//! NAMESPACE (RFC 2342): the personal namespace without a prefix, and that of other users.

use bytes::{BufMut as _, BytesMut};
use mail_model::SEPARATOR;

use super::put;
use super::string::put_quoted;
use crate::path::SharedRoot;
use crate::syntax::{Encoding, encode_mutf7};

/// Appends the untagged NAMESPACE. Only with a root does it have the namespace of other users.
pub fn write_namespace(out: &mut BytesMut, shared_root: Option<&SharedRoot>, encoding: Encoding) {
    put(out, format_args!("* NAMESPACE ((\"\" \"{SEPARATOR}\")) "));
    let Some(root) = shared_root else {
        return out.put_slice(b"NIL NIL\r\n");
    };
    let prefix = format!("{}{SEPARATOR}", root.as_str());
    out.put_slice(b"((");
    match encoding {
        Encoding::Ascii => put_quoted(out, encode_mutf7(&prefix).as_bytes()),
        Encoding::Utf8 => put_quoted(out, prefix.as_bytes()),
    }
    put(out, format_args!(" \"{SEPARATOR}\")) NIL\r\n"));
}

#[cfg(test)]
mod tests {
    use super::super::output_of;
    use super::*;

    #[test]
    fn other_users_are_listed_only_with_sharing() {
        let line = |root: Option<SharedRoot>| output_of(|out| write_namespace(out, root.as_ref(), Encoding::Ascii));
        assert_eq!(line(None), "* NAMESPACE ((\"\" \"/\")) NIL NIL\r\n");
        for (name, prefix) in [("#shared", "#shared/"), ("Partag\u{e9}", "Partag&AOk-/")] {
            let expected = format!("* NAMESPACE ((\"\" \"/\")) ((\"{prefix}\" \"/\")) NIL\r\n");
            assert_eq!(line(Some(SharedRoot::new(name))), expected);
        }
    }
}
