//! Tests of the module `mailstore::codec`.

use mailstore::codec::{VERSION, decode, encode};

#[test]
fn an_unknown_version_is_an_error() {
    assert_eq!(decode::<u32>("a number", &encode(&7_u32)), Ok(7));
    assert!(
        decode::<u32>("a number", &[2, 7])
            .unwrap_err()
            .cause
            .contains("version 2")
    );
    assert!(decode::<u32>("a number", &[]).is_err());
    assert!(decode::<u32>("a number", &[VERSION]).is_err());
}
