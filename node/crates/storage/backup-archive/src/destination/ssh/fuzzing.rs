//! Reads arbitrary bytes as either side of an SSH connection does, for the fuzz target.

use super::wire::{Frame, decode_listing, encode_listing, expect_greeting};
use crate::destination::idle_timer::IdleTimer;

/// Reads `input` as a greeting, as a listing, and as frames with requests and with replies.
///
/// # Panics
/// Panics if a frame or a listing does not survive being written, or if a frame that is cut off looks like the end of the stream.
pub async fn fuzz_ssh_frames(input: &[u8]) {
    _ = expect_greeting(&mut &*input).await;
    if let Some(listing) = decode_listing(input) {
        assert_eq!(decode_listing(&encode_listing(&listing)), Some(listing));
    }
    let (mut rest, mut written, timer) = (input, Vec::new(), IdleTimer::new());
    while let Ok(frame) = Frame::read(&mut rest, &timer).await {
        let Some(frame) = frame else {
            assert_eq!(written, input);
            break;
        };
        assert!(frame.write(&mut written, &timer).await.is_ok() && input.starts_with(&written));
        _ = frame.request();
        let outcome = frame.outcome();
        assert_eq!(Frame::reply(0, outcome.clone()).outcome().is_ok(), outcome.is_ok());
    }
}
