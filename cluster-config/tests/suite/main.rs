//! Integration tests of the cluster file, the bootstrap plan and the placement of replicas.

mod cluster_file;
mod founding_plan;
mod mta_sts;
mod other_servers;
