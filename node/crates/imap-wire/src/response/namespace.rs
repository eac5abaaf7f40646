//! NAMESPACE (RFC 2342): the personal namespace without a prefix, and that of other users.

use bytes::BytesMut;
use mail_model::SEPARATOR;

use super::put;
use crate::path::SHARED_ROOT;

/// Appends the untagged NAMESPACE. Only with `sharing` does it have the namespace of other users.
pub fn write_namespace(out: &mut BytesMut, sharing: bool) {
    let others = if sharing {
        format!("((\"{SHARED_ROOT}{SEPARATOR}\" \"{SEPARATOR}\"))")
    } else {
        "NIL".to_owned()
    };
    put(
        out,
        format_args!("* NAMESPACE ((\"\" \"{SEPARATOR}\")) {others} NIL\r\n"),
    );
}

#[cfg(test)]
mod tests {
    use super::super::output_of;
    use super::*;

    #[test]
    fn other_users_are_listed_only_with_sharing() {
        let line = |sharing| output_of(|out| write_namespace(out, sharing));
        assert_eq!(line(false), "* NAMESPACE ((\"\" \"/\")) NIL NIL\r\n");
        assert_eq!(line(true), "* NAMESPACE ((\"\" \"/\")) ((\"#shared/\" \"/\")) NIL\r\n");
    }
}
