//! The reasons for rejecting a change to the sites of nodes, or to the roles of sites.

use minicbor::{Decode, Encode};

/// Why a site or a role cannot be changed.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, thiserror::Error)]
#[allow(missing_docs, reason = "the messages say it")]
pub enum SiteRejection {
    #[n(0)]
    #[error("the roles of the sites have changed meanwhile: check holdfast site list, then retry")]
    RolesChanged,
    #[n(1)]
    #[error("a site's name has 1 to 32 of a-z, 0-9 and -, with a letter or digit at either end")]
    BadName,
    #[n(2)]
    #[error("node {node} has no site, and every node needs one: set site in its table of the cluster file")]
    NodeWithoutSite {
        #[n(0)]
        node: String,
    },
    #[n(3)]
    #[error("site {inactive} needs exactly one other site as the primary, and there would be {}", list_sites(.others))]
    NotOnePrimary {
        #[n(0)]
        inactive: String,
        #[n(1)]
        others: Vec<String>,
    },
    #[n(4)]
    #[error("no node would serve clients: an active site needs a node without storage_only")]
    NoServingNode,
    #[n(5)]
    #[error(
        "site {former} was the primary until a promotion, and may have mail that no other site has: run holdfast site merge first"
    )]
    FormerNotMerged {
        #[n(0)]
        former: String,
    },
    #[n(6)]
    #[error(
        "site {former} has no current data, so it cannot become the primary: run holdfast site standby {former} first"
    )]
    FormerCannotLead {
        #[n(0)]
        former: String,
    },
}

fn list_sites(sites: &[String]) -> String {
    if sites.is_empty() {
        return "none".to_owned();
    }
    format!("{}: {}", sites.len(), sites.join(", "))
}
