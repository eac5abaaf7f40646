//! What the clients share: dot-stuffing and retries.

use chaos_tests::process::client::{ClientError, dot_stuff, retry_while_temporary};

#[test]
fn leading_dots_are_stuffed() {
    assert_eq!(dot_stuff(b".\r\na.\r\n..b\r\n"), b"..\r\na.\r\n...b\r\n.\r\n");
}

#[test]
fn only_temporary_reply_codes_are_temporary() {
    let refused = |text: &str| ClientError::Refused(text.to_owned()).is_temporary();
    assert!(refused("451 4.3.0 later") && refused("NO [UNAVAILABLE] later") && refused("-ERR [IN-USE] other"));
    assert!(!refused("550 5.1.1 nobody") && !refused("NO [CANNOT] never"));
    assert!(!ClientError::Gone(String::new()).is_temporary());
}

#[test]
fn only_temporary_errors_are_retried() {
    let mut attempts = 0;
    let outcome = retry_while_temporary(ClientError::is_temporary, || {
        attempts += 1;
        match attempts {
            1 => Err(ClientError::Refused("NO [UNAVAILABLE] later".to_owned())),
            _ => Err::<(), _>(ClientError::Bye("* BYE".to_owned())),
        }
    });
    assert_eq!((outcome, attempts), (Err(ClientError::Bye("* BYE".to_owned())), 2));
}
