//! The admin API: the queries and changes that `admin_api` defines. One file per subject.
//!
//! Invariants
//! - A caller needs an administrator certificate of this cluster. Other nodes may make only the calls in `from_nodes`.
//! - A failure says whether the change may still take effect (DESIGN P6).
//! - The journal records who changed what.
//!
//! Must not know: how the command-line tool formats its output.

mod account_moves;
mod accounts;
mod aliases;
mod announcements;
mod applications;
mod audit;
mod authority;
mod backup;
mod capacity;
mod certificates;
mod check;
mod config;
mod contacts;
mod context;
mod deleted;
mod deleted_cards;
mod dkim;
mod dns;
mod domains;
mod drain;
mod events;
mod failure;
mod filter_test;
mod from_nodes;
mod groups;
mod grow;
mod import;
mod index;
mod inventory;
mod ldap_source;
mod level;
pub mod limits;
mod lists;
mod mailing_lists;
mod migrate;
mod move_audit;
mod moved;
mod outbound;
mod passwords;
mod persons;
mod plan;
mod policy;
mod purge;
mod queue;
mod removed;
mod resize;
mod restore;
mod scripts;
mod send_as;
mod sessions;
mod shelves;
mod shrink;
mod special_use;
mod teams;
mod trace;
mod transfer;
mod upgrade;
mod usage;

use std::future::Future;
use std::ops::Deref;
use std::sync::Arc;

use admin_api::{Call, GetNode, NodeReport};
use axum::extract::{DefaultBodyLimit, State};
use axum::response::{IntoResponse, Response};
use axum::routing::post;
use axum::{Extension, Json, Router};
use cluster_config::limits::{CALL_BYTES_MAX, FILTER_TEST_BYTES_MAX};
use cluster_config::tls;
use mail_transfer::limits::TRANSFER_CALL_BYTES_MAX;
use net::accept::{Acceptor, Stream};
use net::admission::{Admission, Ticket};
use net::http;
use net::limits::HANDSHAKE_TIMEOUT;
use rustls::ServerConfig;
use tokio::net::TcpStream;
use tokio::time::timeout;
use tokio_rustls::TlsAcceptor;

use self::audit::Audit;
pub use self::config::Startup;
pub use self::context::AdminContext;
use self::failure::{ApiError, from_json};
pub use self::lists::rule_rows;
pub use self::move_audit::MoveAudit;
pub use self::purge::PurgeJob;
pub use self::queue::{HeldMail, HeldMailMonitor, sums as queue_sums};
pub use self::transfer::TransferAudits;

/// The context of one call.
#[derive(Clone)]
struct CallContext {
    context: Arc<AdminContext>,
    /// The name of the administrator.
    caller: String,
}

impl Deref for CallContext {
    type Target = AdminContext;

    fn deref(&self) -> &AdminContext {
        &self.context
    }
}

impl CallContext {
    /// Certificates cannot be revoked. Instead, the cluster file lists the administrators to refuse.
    fn authorize(&self, administrator: &Administrator) -> Result<(), ApiError> {
        match self.local.config.refuses_admin(&administrator.0) {
            true => Err(ApiError::refused(format_args!(
                "the certificate of administrator {} is no longer accepted, as the cluster file says (refused_admins)",
                administrator.0
            ))),
            false => Ok(()),
        }
    }
}

/// The name in the caller's certificate.
#[derive(Clone)]
struct Administrator(String);

/// The API of this node.
pub struct AdminApi {
    router: Router,
    context: Arc<AdminContext>,
}

impl AdminApi {
    /// Builds the router with all admin calls, which share `context`.
    pub fn new(context: AdminContext) -> Self {
        let context = Arc::new(context);
        let router = Router::new()
            .call(node)
            .call(config::get)
            .call(config::check)
            .call(authority::get)
            .call(accounts::list)
            .call(accounts::add)
            .call(accounts::set_enabled)
            .call(accounts::remove)
            .call(accounts::set_password)
            .call(accounts::set_quota)
            .call(accounts::add_address)
            .call(accounts::remove_address)
            .call(account_moves::start)
            .call(account_moves::stop)
            .call(account_moves::get)
            .call(account_moves::list)
            .call(account_moves::superseded::list)
            .call(persons::change)
            .call(import::check)
            .call(import::import)
            .call(migrate::set_importing)
            .call(migrate::renew_import)
            .call(migrate::set_server)
            .call(migrate::forget_server)
            .call(migrate::get_server)
            .call(migrate::step)
            .call(migrate::get)
            .call(migrate::list)
            .call(migrate::verify)
            .call(moved::set)
            .call(moved::list)
            .call(passwords::list)
            .call(passwords::revoke)
            .call(passwords::remove_second_factor)
            .call(passwords::without_scram)
            .call(policy::get)
            .call(policy::set)
            .call(policy::set_detail)
            .call(teams::list)
            .call(teams::change)
            .call(teams::remove)
            .call(mailing_lists::list)
            .call(mailing_lists::get)
            .call(mailing_lists::create)
            .call(mailing_lists::change)
            .call(mailing_lists::held)
            .call(mailing_lists::moderate)
            .call(mailing_lists::send_digest)
            .call(mailing_lists::remove_post)
            .call(mailing_lists::settle_restored)
            .call(mailing_lists::members::list)
            .call(mailing_lists::members::add)
            .call(mailing_lists::members::remove)
            .call(mailing_lists::members::change)
            .call(mailing_lists::import::mark)
            .call(mailing_lists::import::find_marked)
            .call(mailing_lists::import::set_old_urls)
            .call(applications::list)
            .call(applications::set)
            .call(applications::remove)
            .call(ldap_source::start)
            .call(ldap_source::preview)
            .call(ldap_source::progress)
            .call(ldap_source::unlink)
            .call(scripts::list)
            .call(scripts::get)
            .call(scripts::put)
            .call(scripts::activate)
            .call(scripts::delete)
            .call(scripts::set_vacation)
            .call(scripts::stop_forwarding)
            .call(send_as::set)
            .call(send_as::list)
            .call(send_as::missing)
            .call(outbound::forward)
            .call(outbound::set_allowance)
            .call(outbound::list)
            .call(removed::list)
            .call(removed::restore)
            .call(removed::erase)
            .call(domains::list)
            .call(domains::add)
            .call(domains::remove)
            .call(aliases::list)
            .call(aliases::add)
            .call(aliases::remove)
            .call(aliases::set_catch_all)
            .call(trace::trace)
            .call(check::check)
            .call(check::check_group)
            .call(queue::list)
            .call(events::list)
            .call(check::check_mail)
            .call(shelves::get)
            .call(shelves::examine)
            .call(shelves::scrub)
            .call(purge::start)
            .call(purge::get)
            .call(shelves::replace)
            .call(shelves::probe)
            .call(check::compare_group)
            .call(shelves::trust)
            .call(groups::recover)
            .call(drain::drain)
            .call(events::list_pending)
            .call(upgrade::get)
            .call(upgrade::raise)
            .call(upgrade::restart)
            .call(usage::find)
            .call(usage::get)
            .call(usage::mailboxes)
            .call(special_use::choose)
            .call(index::rebuild)
            .call(resize::resize)
            .call(capacity::get)
            .call(capacity::list_classes)
            .call(capacity::set_class)
            .call(plan::get)
            .call(plan::control_rebalance)
            .call(grow::add_node)
            .call(grow::check_node)
            .call(grow::add_shelf)
            .call(shrink::remove_node)
            .call(shrink::remove_shelf)
            .call(queue::sum)
            .call(deleted::list)
            .call(deleted::undelete)
            .call(deleted::forget)
            .call(contacts::books)
            .call(contacts::add_book)
            .call(contacts::read)
            .call(deleted_cards::list)
            .call(deleted_cards::undelete)
            .call(deleted_cards::forget)
            .call(restore::label)
            .call(restore::start)
            .call(restore::report)
            .call(dkim::get)
            .call(dkim::rotate)
            .call(backup::get)
            .call(backup::probe)
            .call(backup::create_archive)
            .call(backup::set_destination)
            .call(backup::run)
            .call(backup::schedule)
            .call(backup::stop)
            .call(lists::set)
            .call(lists::remove)
            .call(lists::rules)
            .call(lists::subscriptions)
            .call(certificates::list)
            .call(certificates::renew)
            .call(inventory::get)
            .call(drain::drain_node)
            .call(dns::public)
            .call(sessions::list)
            .call(sessions::end)
            .call(sessions::end_web)
            .call(queue::change)
            .call(announcements::add)
            .call(announcements::list)
            .call(announcements::withdraw);
        let screening_test_routes = Router::new()
            .call(filter_test::try_message)
            .layer(DefaultBodyLimit::max(CALL_BYTES_MAX + FILTER_TEST_BYTES_MAX / 3 * 4));
        let transfer_routes = Router::new()
            .route(mail_transfer::protocol::PATH, post(transfer::execute))
            .route(
                admin_api::SUPERSEDED_TRANSFER_PATH,
                post(account_moves::superseded::read),
            )
            .layer(DefaultBodyLimit::max(TRANSFER_CALL_BYTES_MAX));
        let card_routes = Router::new()
            .call(contacts::change)
            .layer(DefaultBodyLimit::max(limits::CARD_CALL_BYTES_MAX));
        let router = router
            .layer(DefaultBodyLimit::max(CALL_BYTES_MAX))
            .merge(screening_test_routes)
            .merge(card_routes)
            .merge(transfer_routes);
        let router = router.with_state(CallContext {
            context: context.clone(),
            caller: String::new(),
        });
        Self { router, context }
    }

    /// Serves one port until the node stops.
    pub async fn run(self: Arc<Self>, tls: Arc<ServerConfig>, admission: Admission, mut acceptor: Acceptor) {
        while let Some((stream, peer)) = acceptor.next().await {
            let (Some(ticket), Stream::Tcp(stream)) = (admission.admit(peer), stream) else {
                continue;
            };
            let (api, tls) = (self.clone(), tls.clone());
            tokio::spawn(async move {
                api.connection(stream, tls, ticket).await;
            });
        }
    }

    async fn connection(&self, stream: TcpStream, tls: Arc<ServerConfig>, ticket: Ticket) {
        let stream = ticket.guard(stream);
        let stream = match timeout(HANDSHAKE_TIMEOUT, TlsAcceptor::from(tls).accept(stream)).await {
            Ok(Ok(stream)) => stream,
            // Port probes also end up here.
            Ok(Err(error)) => return tracing::debug!(%error, "an administrator's TLS handshake failed"),
            Err(_) => return tracing::debug!("an administrator's TLS handshake timed out"),
        };
        let chain = stream.get_ref().1.peer_certificates().unwrap_or_default();
        match tls::peer_admin(chain) {
            Ok(name) => {
                ticket.mark_authenticated();
                let router = self.router.clone().layer(Extension(Administrator(name)));
                http::serve(stream, router).await;
            }
            Err(_) if self.context.local.machines.is_member(chain) => {
                http::serve(stream, from_nodes::routes(self.context.clone())).await;
            }
            Err(error) => tracing::warn!(%error, "an administrator's connection was refused"),
        }
    }
}

/// Adds admin calls to a router.
trait RouterExt {
    /// Registers the handler for one kind of call.
    fn call<C, F, A>(self, handler: F) -> Self
    where
        C: Call,
        F: Fn(CallContext, C) -> A + Clone + Send + Sync + 'static,
        A: Future<Output = Result<C::Reply, ApiError>> + Send + 'static;
}

impl RouterExt for Router<CallContext> {
    fn call<C, F, A>(self, handler: F) -> Self
    where
        C: Call,
        F: Fn(CallContext, C) -> A + Clone + Send + Sync + 'static,
        A: Future<Output = Result<C::Reply, ApiError>> + Send + 'static,
    {
        let handle = move |State(node): State<CallContext>,
                           Extension(administrator): Extension<Administrator>,
                           body: axum::body::Bytes| {
            let handler = handler.clone();
            async move {
                let outcome = async {
                    node.authorize(&administrator)?;
                    let call: C = from_json(&body)?;
                    let audit = Audit::begin(&node.local.journal, &administrator.0, &call);
                    let outcome = handler(
                        CallContext {
                            caller: administrator.0.clone(),
                            ..node
                        },
                        call,
                    )
                    .await;
                    if let Some(audit) = audit {
                        audit.end(outcome.as_ref().err().map(ApiError::kind));
                    }
                    outcome
                };
                into_logged_response::<C>(&administrator, outcome.await)
            }
        };
        self.route(C::PATH, post(handle))
    }
}

fn into_logged_response<C: Call>(who: &Administrator, outcome: Result<C::Reply, ApiError>) -> Response {
    let (administrator, call) = (&who.0, C::PATH);
    match outcome {
        Ok(reply) => {
            tracing::debug!(administrator, call, "admin call succeeded");
            Json(reply).into_response()
        }
        Err(api_error) => {
            tracing::info!(administrator, call, error = %api_error, "admin call failed");
            api_error.into_response()
        }
    }
}

async fn node(node: CallContext, _: GetNode) -> Result<NodeReport, ApiError> {
    Ok((node.report)())
}
