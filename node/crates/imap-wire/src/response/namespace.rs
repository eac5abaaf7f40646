//! NAMESPACE (RFC 2342): only the personal namespace, without a prefix. Other namespaces would need shared mailboxes.

use bytes::{BufMut as _, BytesMut};
use mail_model::SEPARATOR;

use super::put;

/// Appends the untagged NAMESPACE.
pub fn write_namespace(out: &mut BytesMut) {
    put(out, format_args!("* NAMESPACE ((\"\" \"{SEPARATOR}\")) NIL NIL"));
    out.put_slice(b"\r\n");
}

#[cfg(test)]
mod tests {
    use super::super::output_of;
    use super::*;

    #[test]
    fn only_the_personal_namespace_is_listed() {
        assert_eq!(output_of(write_namespace), "* NAMESPACE ((\"\" \"/\")) NIL NIL\r\n");
    }
}
