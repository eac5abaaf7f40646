//! Passes the IMAP and POP3 sessions of migrating accounts to the old server. After the login, octets are relayed unchanged.
//!
//! Invariants
//! - A proxied session has a pass like any other, so it ends when its account is switched or locked.
//! - Input reaches the old server only within [`PROXY_LEASE`] of a fresh read that showed the account there. So a node that is cut
//!   off changes nothing there after the last copy has begun.

use std::sync::Arc;

use auth::limits::PROXY_LEASE;
use auth::{Authenticator, LoggedIn, LoginError, MailProtocol, Upstream};
use bytes::{Buf, Bytes, BytesMut};
use cluster_directory::{Read, Stage};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::time::{Instant, sleep, timeout};

use crate::channel::{Channel, ChannelEvent};
use crate::limits::{CLOSE_TIMEOUT, PROXY_IDLE_TIMEOUT, READ_BYTES_BUSY, SWITCH_POLL_INTERVAL, SWITCH_WAIT_MAX};
use crate::login::{Admitted, LoginClient};

/// A client's session at the old server.
pub struct ProxiedSession {
    /// The connection, which has just logged in.
    pub upstream: Upstream,
    lease: Lease,
}

#[cfg(feature = "testing")]
impl ProxiedSession {
    /// A session that has to renew its lease before it passes any input.
    pub fn with_expired_lease(upstream: Upstream, auth: Arc<Authenticator>, user: LoggedIn) -> Self {
        let end = Instant::now();
        let lease = Lease { auth, user, end };
        Self { upstream, lease }
    }
}

/// The right to pass input to the old server.
struct Lease {
    auth: Arc<Authenticator>,
    user: LoggedIn,
    end: Instant,
}

impl Lease {
    /// Returns whether the account is still on the old server.
    async fn renew(&mut self) -> bool {
        let asked = Instant::now();
        if asked < self.end {
            return true;
        }
        self.end = asked + PROXY_LEASE;
        let account = self.auth.confirm(&self.user, Read::Fresh).await;
        account.is_ok_and(|account| account.stage == Some(Stage::OnOldServer))
    }
}

impl LoginClient<'_> {
    /// Finds out where a user's mail is. Returns a session at the old server, or `None` if the mail is here. During a switch it
    /// waits, because many mail clients ask for the password after any failed login.
    pub async fn locate_mail(
        self,
        (user, pass): &Admitted,
        protocol: MailProtocol,
    ) -> Result<Option<ProxiedSession>, LoginError> {
        // An account is open to others only while its mail is here, wherever the person's own mail is.
        if user.shared.is_some() {
            return Ok(None);
        }
        let (auth, mut stage, deadline) = (&self.context.auth, user.stage, Instant::now() + SWITCH_WAIT_MAX);
        loop {
            let error = match stage {
                None | Some(Stage::Switched) => {
                    pass.read_mail(false);
                    return Ok(None);
                }
                Some(Stage::OnOldServer) => match auth.old_server()?.connect(user.account, protocol).await {
                    Ok(upstream) => {
                        pass.read_mail(true);
                        metrics::counter!("holdfast_proxied_sessions_total").increment(1);
                        let lease = Lease {
                            auth: auth.clone(),
                            user: user.clone(),
                            end: Instant::now(),
                        };
                        return Ok(Some(ProxiedSession { upstream, lease }));
                    }
                    Err(error) => error.into(),
                },
                Some(Stage::Importing) => LoginError::NotReady,
                Some(Stage::Switching) => {
                    sleep(SWITCH_POLL_INTERVAL).await;
                    LoginError::NotReady
                }
            };
            let earlier = std::mem::replace(&mut stage, auth.confirm(user, Read::Fresh).await?.stage);
            if stage == earlier && (stage != Some(Stage::Switching) || Instant::now() >= deadline) {
                return Err(error);
            }
        }
    }
}

/// Relays until either side closes or the session has to end, and closes both connections. `input` is what the client has sent after
/// its login. The client gets no last reply, which might land in the middle of a message.
pub async fn relay(channel: &mut Channel, session: ProxiedSession, mut input: Bytes) {
    let ProxiedSession { upstream, mut lease } = session;
    let (mut from_server, mut to_server) = tokio::io::split(upstream.stream);
    let (mut output, mut is_flushed) = (BytesMut::from(&upstream.received[..]), true);
    // Input that the server does not take yet must not keep its replies from being read.
    while channel.check().is_ok() && channel.send(&output.split()).await.is_ok() && channel.flush().await.is_ok() {
        output.reserve(READ_BYTES_BUSY);
        let (has_input, is_writing) = (!input.is_empty(), !input.is_empty() || !is_flushed);
        if has_input && !lease.renew().await {
            break;
        }
        let write = async {
            if has_input {
                to_server.write(&input).await.map(Some)
            } else {
                to_server.flush().await.map(|()| None)
            }
        };
        tokio::select! {
            event = channel.next_input(READ_BYTES_BUSY), if !is_writing => match event {
                Ok(ChannelEvent::Client(bytes)) => input = bytes.freeze(),
                Ok(ChannelEvent::Halt(_)) | Err(_) => break,
            },
            written = write, if is_writing => match written {
                Ok(Some(count @ 1..)) => {
                    input.advance(count);
                    is_flushed = false;
                }
                Ok(None) => is_flushed = true,
                Ok(Some(0)) | Err(_) => break,
            },
            read = from_server.read_buf(&mut output) => if !matches!(read, Ok(1..)) {
                break;
            },
            () = sleep(PROXY_IDLE_TIMEOUT) => break,
        }
    }
    drop(timeout(CLOSE_TIMEOUT, to_server.shutdown()).await);
    channel.close().await;
}
