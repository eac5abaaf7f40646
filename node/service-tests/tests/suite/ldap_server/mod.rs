//! Tests of `ldap-server`.

mod binds;
mod changes;
mod follower;
mod sessions;
mod site;
mod websites;
