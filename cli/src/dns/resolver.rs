//! Asks the DNS, past this machine's hosts file and search list, and without a cache of its own.

use std::net::SocketAddr;

use anyhow::Context;
use cluster_config::Transport;
use hickory_resolver::config::{ConnectionConfig, NameServerConfig, ResolveHosts, ResolverConfig};
use hickory_resolver::net::runtime::TokioRuntimeProvider;
use hickory_resolver::net::{DnsError, NetError};
use hickory_resolver::proto::rr::{Name, RData, Record, RecordType};
use hickory_resolver::{TokioResolver, system_conf};

use super::Data;
use crate::limits::{DNS_ANSWER_WITHIN, DNS_RETRIES};

/// Whom a question goes to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Via {
    /// The recursive resolver: it sees what clients see.
    Resolver,
    /// One name server, which is to answer from its own zones.
    Server(SocketAddr, Transport),
}

/// Names with their data: the aliases on the way, the records that were asked for, and the glue of a referral.
pub(crate) type Answer = Vec<(String, Data)>;

/// The DNS.
pub(crate) trait Dns {
    /// An answer without records says that there are none. An error, in words, says that nobody knows.
    async fn ask(&self, via: Via, name: &str, kind: RecordType) -> Result<Answer, String>;
}

/// The real one.
pub(crate) struct Network(TokioResolver);

impl Network {
    /// With this resolver, or those of `/etc/resolv.conf`.
    pub(crate) fn new(resolver: Option<SocketAddr>) -> anyhow::Result<Self> {
        let servers = match resolver {
            Some(address) => vec![server(address, &[Transport::Udp, Transport::Tcp])],
            None => {
                let system = system_conf::read_system_conf();
                let (config, _) = system.context("read /etc/resolv.conf; name a resolver with --resolver")?;
                config.name_servers
            }
        };
        Ok(Self(client(servers, true)?))
    }
}

fn server(address: SocketAddr, transports: &[Transport]) -> NameServerConfig {
    let connection = |transport: &Transport| {
        let mut connection = match transport {
            Transport::Udp => ConnectionConfig::udp(),
            Transport::Tcp => ConnectionConfig::tcp(),
        };
        connection.port = address.port();
        connection
    };
    NameServerConfig::new(address.ip(), true, transports.iter().map(connection).collect())
}

fn client(servers: Vec<NameServerConfig>, is_recursive: bool) -> Result<TokioResolver, NetError> {
    let config = ResolverConfig::from_name_servers(servers);
    let mut builder = TokioResolver::builder_with_config(config, TokioRuntimeProvider::default());
    let options = builder.options_mut();
    (options.timeout, options.attempts, options.cache_size) = (DNS_ANSWER_WITHIN, DNS_RETRIES, 0);
    (options.use_hosts_file, options.recursion_desired) = (ResolveHosts::Never, is_recursive);
    (options.preserve_intermediates, options.edns0) = (true, true);
    builder.build()
}

impl Dns for Network {
    async fn ask(&self, via: Via, name: &str, kind: RecordType) -> Result<Answer, String> {
        let lookup = async {
            let name = Name::from_labels(name.split('.').map(str::as_bytes))?;
            match via {
                Via::Resolver => self.0.lookup(name, kind).await,
                Via::Server(address, transport) => {
                    client(vec![server(address, &[transport])], false)?
                        .lookup(name, kind)
                        .await
                }
            }
        };
        match lookup.await {
            Ok(lookup) if via == Via::Resolver => Ok(lookup.answers().iter().filter_map(entry).collect()),
            // A referral has its records in the other sections.
            Ok(lookup) => Ok(lookup.message().all_sections().filter_map(entry).collect()),
            Err(NetError::Dns(DnsError::NoRecordsFound(none))) if none.ns.is_some() && none.soa.is_none() => {
                Err("the server only refers to other servers".to_owned())
            }
            Err(NetError::Dns(DnsError::NoRecordsFound(_))) => Ok(Vec::new()),
            Err(NetError::Dns(DnsError::ResponseCode(code))) => Err(format!("the answer is \"{code}\"")),
            Err(NetError::Timeout) => Err("there is no answer".to_owned()),
            Err(error) => Err(format!("there is no answer: {error}")),
        }
    }
}

fn entry(record: &Record) -> Option<(String, Data)> {
    let text = |name: &Name| name.to_lowercase().to_ascii().trim_end_matches('.').to_owned();
    let data = match &record.data {
        RData::CNAME(alias) => Data::Cname(text(alias)),
        RData::NS(server) => Data::Ns(text(server)),
        RData::SOA(soa) => Data::Soa(text(&soa.mname)),
        RData::PTR(name) => Data::Ptr(text(name)),
        RData::TXT(txt) => Data::Txt(String::from_utf8_lossy(&txt.txt_data.concat()).into_owned()),
        RData::MX(mx) => Data::Mx(mx.preference, text(&mx.exchange)),
        RData::SRV(srv) => Data::Srv {
            priority: srv.priority,
            port: srv.port,
            target: text(&srv.target),
        },
        other => Data::Address(other.ip_addr()?),
    };
    Some((text(&record.name), data))
}
