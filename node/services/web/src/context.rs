//! The services that the web pages read and change.

use std::sync::Arc;

use auth::{Access, Authenticator};
use cluster_directory::Directory;
use jmap_server::PushService;
use list_server::Lists;
use mailbox::MailLayer;
use mailstore::Mailstore;
use net::admission::Admission;
use net::refusals::Refusals;
use node_base::settings::Settings;
use node_base::time_zone::ClusterZone;
use people_book::PeopleBook;
use screening::Screening;
use tokio::sync::watch;
use tokio_util::task::TaskTracker;

/// The services that the web pages read and change.
pub struct WebContext {
    /// Mailboxes and messages.
    pub store: Mailstore,
    /// Domains, addresses and accounts.
    pub directory: Directory,
    /// Checks passwords and tokens.
    pub auth: Arc<Authenticator>,
    /// Limits how often refusals are logged.
    pub refusals: Arc<Refusals>,
    /// The time zone for dates.
    pub zone: ClusterZone,
    /// Checks and filters incoming mail.
    pub screening: Screening,
    /// Checks where mail may be forwarded.
    pub delivery: Arc<delivery::DeliveryContext>,
    /// The settings from the cluster file.
    pub settings: Settings,
    /// The start of the links that are mailed, if this node serves HTTPS.
    pub origin: Option<String>,
    /// The mailing lists.
    pub lists: Lists,
    /// Searches their archives, and the mail of JMAP clients.
    pub mail: MailLayer,
    /// Limits and ends the requests of mail clients.
    pub clients: ClientContext,
    /// Whether JMAP is on.
    pub jmap: bool,
    /// The size of its cache, if the cluster file sets it.
    pub jmap_cache_messages: Option<usize>,
    /// `None` if push subscriptions are off.
    pub push: Option<Arc<PushService>>,
    /// Whether CardDAV is on.
    pub carddav: bool,
    /// The site's people, if they are an address book.
    pub people_book: Option<PeopleBook>,
}

/// What JMAP and CardDAV share with the other mail protocols.
#[derive(Clone)]
pub struct ClientContext {
    /// Ends the event sources of accounts that are locked out.
    pub access: Access,
    /// Limits the connections of mail clients.
    pub admission: Admission,
    /// A node that stops waits for these.
    pub sessions: TaskTracker,
    /// Turns true when the node stops.
    pub stopping: watch::Receiver<bool>,
}
