//! A DNS client that bypasses this machine's hosts file and search list, and has no cache.

use std::net::SocketAddr;

use anyhow::Context;
use cluster_config::{Listener, Transport};
use dns_client::{Client, Config, Failure, name_to_string, parse_name};
use hickory_resolver::proto::op::Query;
use hickory_resolver::proto::rr::{RData, Record, RecordType};
use hickory_resolver::system_conf;

use super::Data;
use crate::limits::{DNS_QUERY_TIMEOUT, DNS_RETRIES};

/// Where a query is sent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Via {
    /// The recursive resolver, which gives the same answers as clients get.
    Resolver,
    /// One name server, queried without recursion.
    Server(SocketAddr, Transport),
}

/// Names with their data: the alias chain, the requested records, and the glue of a referral.
pub type Answer = Vec<(String, Data)>;

/// A source of DNS answers.
pub trait Dns: Sync {
    /// An empty answer means that no such records exist. An error means that the result is unknown.
    fn query(&self, via: Via, name: &str, kind: RecordType) -> impl Future<Output = Result<Answer, String>> + Send;
}

/// Queries the real DNS.
pub struct Network(Client);

impl Network {
    /// Uses the given resolver, or else the resolvers of `/etc/resolv.conf`.
    ///
    /// # Errors
    /// When that file cannot be read.
    pub fn new(resolver: Option<SocketAddr>) -> anyhow::Result<Self> {
        let servers = match resolver {
            Some(address) => vec![address],
            None => {
                let system = system_conf::read_system_conf();
                let (config, _) = system.context("read /etc/resolv.conf; name a resolver with --resolver")?;
                let with_dns_port = |address| SocketAddr::new(address, Listener::Dns.standard_port());
                Vec::from_iter(config.name_servers.iter().map(|server| with_dns_port(server.ip)))
            }
        };
        Ok(Self(client(servers, dns_client::Transport::Any, true)))
    }
}

fn client(servers: Vec<SocketAddr>, transport: dns_client::Transport, is_recursive: bool) -> Client {
    Client::new(Config {
        servers,
        transport,
        is_recursive,
        wants_authentic_data: false,
        timeout: DNS_QUERY_TIMEOUT,
    })
}

impl Dns for Network {
    async fn query(&self, via: Via, name: &str, kind: RecordType) -> Result<Answer, String> {
        let name = parse_name(name).ok_or("there is no answer: the name is not valid")?;
        let query = Query::query(name, kind);
        let client = match via {
            Via::Resolver => self.0.clone(),
            Via::Server(address, Transport::Udp) => client(vec![address], dns_client::Transport::Udp, false),
            Via::Server(address, Transport::Tcp) => client(vec![address], dns_client::Transport::Tcp, false),
        };
        let mut response = client.query(&query, false).await;
        for _ in 0..DNS_RETRIES {
            if matches!(response, Err(Failure::Timeout | Failure::Transport(_))) {
                response = client.query(&query, false).await;
            }
        }
        let response = response.map_err(|failure| failure.to_string())?;
        let has_records = response.answers.iter().any(|record| record.record_type() == kind);
        Ok(match via {
            Via::Resolver if has_records => response.answers.iter().filter_map(convert_record).collect(),
            // A referral has its records in the other sections.
            Via::Server(..) if response.contains_answer() => {
                response.all_sections().filter_map(convert_record).collect()
            }
            _ => Vec::new(),
        })
    }
}

fn convert_record(record: &Record) -> Option<(String, Data)> {
    let data = match &record.data {
        RData::CNAME(alias) => Data::Cname(name_to_string(alias)),
        RData::NS(server) => Data::Ns(name_to_string(server)),
        RData::SOA(soa) => Data::Soa(name_to_string(&soa.mname)),
        RData::PTR(name) => Data::Ptr(name_to_string(name)),
        RData::TXT(txt) => Data::Txt(String::from_utf8_lossy(&txt.txt_data.concat()).into_owned()),
        RData::MX(mx) => Data::Mx(mx.preference, name_to_string(&mx.exchange)),
        RData::SRV(srv) => Data::Srv {
            priority: srv.priority,
            port: srv.port,
            target: name_to_string(&srv.target),
        },
        other => Data::Address(other.ip_addr()?),
    };
    Some((name_to_string(&record.name), data))
}
