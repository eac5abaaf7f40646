//! Tests of the module `admin_api::privileges`.

use admin_api::{Permission, Privileges, Role, Scope};

fn domains(names: &[&str]) -> Scope {
    Scope::Domains(names.iter().map(|name| (*name).to_owned()).collect())
}

#[test]
fn a_role_in_one_domain_does_not_widen_another_role() {
    let privileges = Privileges::of_roles([
        (Role::DomainAdministrator, domains(&["a.org"])),
        (Role::HelpDesk, domains(&["b.org"])),
    ]);
    assert_eq!(privileges.scope(Permission::Accounts), Some(&domains(&["a.org"])));
    let both = domains(&["a.org", "b.org"]);
    assert_eq!(privileges.scope(Permission::Support), Some(&both));
    assert!(privileges.covers(&Privileges::of_roles([(Role::HelpDesk, both.clone())])));
    assert!(!privileges.covers(&Privileges::of_roles([(Role::DomainAdministrator, both)])));
    assert!(!privileges.covers(&Privileges::of_roles([(Role::HelpDesk, Scope::Cluster)])));
}

#[test]
fn scopes_without_a_common_domain_allow_nothing() {
    let [here, there] = ["a.org", "b.org"].map(|name| Privileges::of([Permission::Trace], &domains(&[name])));
    assert!(here.intersection(&there).is_empty());
    assert_eq!(Privileges::all().intersection(&here), here);
}

#[test]
fn no_role_has_the_permission_of_certificates() {
    assert!(Role::ALL.iter().all(|role| !role.has(Permission::Certificate)));
}
