//! Names in the GS2 header.

use mail_model::SaslError;
use mail_session::sasl::gs2::parse_name;

#[test]
fn rfc_5801_4_names_have_two_escapes() {
    assert_eq!(parse_name("a=2Cb=3D2C").as_deref(), Ok("a,b=2C"));
    for wrong in ["a=", "a=2D", "a\0"] {
        assert_eq!(parse_name(wrong), Err(SaslError::Form), "{wrong}");
    }
}
