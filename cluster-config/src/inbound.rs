//! How mail from strangers is checked: `[inbound]`, once it has been checked.
//!
//! Invariant: no two block lists, subscriptions or filters have the same name.

use std::fmt;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::time::Duration;

use mail_model::Domain;
use serde::Deserialize;

use crate::error::Problem;
use crate::name::Name;
use crate::network::Networks;
use crate::text;

/// The table `[inbound]`. Without it, only the lists of the site and of its people screen mail.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct InboundConfig {
    /// The resolvers to ask: its own, else those of `[outbound]`. Empty if they are those of the machine.
    pub resolvers: Vec<SocketAddr>,
    /// Hosts in front of the cluster. Their address says nothing of the sender.
    pub trusted_relays: Networks,
    /// Domains whose ARC seals the site believes.
    pub arc_forwarders: Vec<Domain>,
    /// In the order of the file.
    pub block_lists: Vec<BlockList>,
    /// In the order of the file.
    pub subscriptions: Vec<Subscription>,
    /// In the order of the file.
    pub filters: Vec<FilterConfig>,
}

/// A DNS block list (RFC 5782).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BlockList {
    /// What the site calls it. Only this is shown: the zone may hold an access key.
    pub name: Name,
    /// Below this name the list has the addresses of clients.
    pub zone: Domain,
    /// The answers that are hits, all within 127.0.0.0/8. Every other answer is an error of the list.
    pub hits: Networks,
    /// What a hit does.
    pub action: BlockAction,
}

/// An allow list or deny list that somebody else keeps.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Subscription {
    /// What the site calls it.
    pub name: Name,
    /// What its entries do.
    pub kind: ListKind,
    /// Where each node gets it.
    pub source: ListSource,
    /// An older list is stale.
    pub max_age: Duration,
}

/// Where a node gets a subscribed list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ListSource {
    /// From a web server.
    Url {
        /// Begins with `https://`.
        url: String,
        /// A file with the certificates that vouch for it. Without one, those that the machine trusts.
        root: Option<PathBuf>,
    },
    /// From a file on its machine.
    File(PathBuf),
}

/// A spam filter or virus scanner.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FilterConfig {
    /// What the site calls it.
    pub name: Name,
    /// Which protocol it speaks.
    pub kind: FilterKind,
    /// Where it runs, in the order in which a node asks. At least one.
    pub hosts: Vec<FilterHost>,
    /// Time for its verdict on one message, for all hosts together.
    pub timeout: Duration,
    /// What becomes of a message without its verdict.
    pub when_absent: WhenAbsent,
    /// The most that its verdict does.
    pub at_most: AtMost,
    /// From this score on spamd's verdict is a refusal.
    pub refuse_score: Option<u32>,
    /// It is not asked about a larger message. In bytes.
    pub message_bytes_max: u64,
    /// The domains of the recipients that it is for. Empty if it is for all.
    pub domains: Vec<Domain>,
    /// The hosts that learn from what people move into and out of Junk.
    pub learn_hosts: Vec<FilterHost>,
    /// The file whose first line is the password of rspamd's controller.
    pub password_file: Option<PathBuf>,
}

/// Where a filter listens.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FilterHost {
    /// A name or an address, a colon, and a port.
    Tcp(String),
    /// A unix socket on the machine of each node.
    Unix(PathBuf),
}

impl fmt::Display for FilterHost {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Tcp(host) => f.write_str(host),
            Self::Unix(path) => path.display().fmt(f),
        }
    }
}

/// An enum whose values are words of the cluster file.
macro_rules! words {
    ($(#[$head:meta])* $name:ident { $($(#[$doc:meta])* $variant:ident = $word:literal,)+ }) => {
        $(#[$head])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
        pub enum $name {
            $($(#[$doc])* #[serde(rename = $word)] $variant,)+
        }

        /// As the cluster file writes it.
        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str(match self {
                    $(Self::$variant => $word,)+
                })
            }
        }
    };
}

words! {
    /// What a hit in a DNS block list does.
    BlockAction {
        /// It counts as evidence beside other signs.
        Signal = "signal",
        /// The message goes to Junk.
        Junk = "junk",
        /// The message is refused.
        Refuse = "refuse",
    }
}

words! {
    /// What the entries of a subscribed list do.
    ListKind {
        /// They let mail pass.
        Allow = "allow",
        /// They keep it out.
        Deny = "deny",
    }
}

words! {
    /// The protocol of a filter.
    FilterKind {
        /// Rspamd's HTTP.
        Rspamd = "rspamd",
        /// That of `SpamAssassin`'s daemon.
        Spamd = "spamd",
        /// That of `ClamAV`'s daemon.
        Clamd = "clamd",
    }
}

words! {
    /// What becomes of a message about which a filter says nothing.
    WhenAbsent {
        /// It is delivered, and a header field says so.
        Deliver = "deliver",
        /// Its sender is told to try again.
        Defer = "defer",
    }
}

words! {
    /// The most that the verdict of a filter does.
    AtMost {
        /// It adds a header field.
        Mark = "mark",
        /// It sends the message to Junk.
        Junk = "junk",
        /// It refuses the message.
        Refuse = "refuse",
    }
}

impl InboundConfig {
    /// What is wrong with the files that it names. A list that is missing is no mistake: another program may write it later.
    pub(crate) fn problems_of_files(&self) -> Vec<Problem> {
        let problem = |key: String, what: String, advice: &str| Problem {
            line: None,
            key,
            what,
            advice: advice.to_owned(),
        };
        let passwords = self.filters.iter().filter_map(|filter| {
            let error = text::read_password(filter.password_file.as_deref()?).err()?;
            let key = format!("inbound: filter {}: password_file", filter.name);
            let advice = "write the password into that file on every node";
            Some(problem(key, error.to_string(), advice))
        });
        let roots = self.subscriptions.iter().filter_map(|list| {
            let ListSource::Url { root, .. } = &list.source else {
                return None;
            };
            let error = crate::tls::roots(root.as_deref()?).err()?;
            let key = format!("inbound: subscription {}: root", list.name);
            let advice = "name a PEM file with the certificate of its CA";
            Some(problem(key, error.to_string(), advice))
        });
        passwords.chain(roots).collect()
    }
}
