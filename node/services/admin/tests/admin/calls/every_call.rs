//! Makes every call of the table in every role, inside and outside the role's domain.
//!
//! Everything in `other.test` that a request does not name contains the word `marker`.

use std::time::Duration;

use admin::internals::authorize::authorize;
use admin::testing::{AdminNode, certificate, in_domain};
use admin::{Caller, Identity};
use admin_api::{
    CALLS, CallInfo, CallKind, Failure, FailureCode, ListAudit, Permission, Privileges, Role, Scope, Subject,
};
use serde_json::{Value, json};
use tokio::time::timeout;

use super::log_delivery;
use super::requests::{Requests, SECRET, Target};

struct Site {
    admin: AdminNode,
    caller: Caller,
    privileges: Privileges,
    is_cluster_wide: bool,
    /// An account in `other.test`.
    foreign: Target,
    /// An administrator of the whole cluster, with an address in `own.test`.
    boss: Target,
    findings: Vec<String>,
}

impl Site {
    async fn new(role: Role, scope: Scope) -> Self {
        let admin = AdminNode::new().await;
        for (domain, alias_of) in [
            ("own.test", None),
            ("other.test", None),
            ("marker.test", Some("other.test")),
        ] {
            admin.add_domain(domain, alias_of).await;
        }
        let boss = admin
            .person("boss@own.test", &[(Role::Administrator, Scope::Cluster)])
            .await;
        let Identity::Person { account: boss_id } = boss.identity else {
            unreachable!("a person was created");
        };
        let id = admin.account("ann@other.test").await;
        let route = ("marker@example.net", "ann@other.test");
        log_delivery(&admin.node.services.delivery.delivery_log, route, id, "marker").await;
        fill_other_domain(&admin).await;
        Self {
            caller: admin.person("caller@own.test", &[(role, scope.clone())]).await,
            is_cluster_wide: scope == Scope::Cluster,
            privileges: Privileges::of_roles([(role, scope)]),
            foreign: target("ann@other.test", id.0),
            boss: target("boss@own.test", boss_id),
            findings: Vec::new(),
            admin,
        }
    }

    /// A new account in `own.test`, to which an alias in `other.test` leads.
    async fn own_account(&self, number: usize) -> Target {
        let address = format!("user{number}@own.test");
        let id = self.admin.account(&address).await;
        let alias = json!({"address": format!("to-user{number}@other.test"), "targets": [address]});
        self.admin.set_up(&[("alias/add", alias)]).await;
        target(&address, id.0)
    }

    /// What the certificate sees of the foreign account. Anybody may put an address on their own mailing list.
    async fn foreign_state(&self) -> String {
        let (mut state, request) = (Vec::new(), json!({"address": "ann@other.test"}));
        for path in ["account/find", "mailbox/list", "account/items"] {
            let mut reply = self
                .admin
                .send(&certificate(), path, &request)
                .await
                .unwrap_or_default();
            if let Some(items) = reply.get_mut("items").and_then(Value::as_array_mut) {
                items.retain(|item| item["kind"] != "list_role");
            }
            state.push(reply);
        }
        Value::from(state).to_string()
    }

    async fn send(&self, info: &CallInfo, request: &Value) -> Result<Value, Failure> {
        let call = self.admin.send(&self.caller, &info.path["/v1/".len()..], request);
        let outcome = timeout(Duration::from_secs(60), call).await;
        outcome.unwrap_or_else(|_| panic!("{} {request} does not end", info.path))
    }

    fn report(&mut self, info: &CallInfo, request: &Value, finding: String) {
        self.findings.push(format!("{} {request}: {finding}", info.path));
    }

    /// The subjects of a request, and whether it passes the check.
    async fn check(&self, info: &CallInfo, request: &Value) -> Result<(Vec<Subject>, bool), String> {
        let mut node = self.admin.dispatcher.context().for_caller(self.caller.clone());
        let call = node.handlers.parse(info.path, request.to_string().into());
        let subjects = call.map_err(|error| error.to_string())?.subjects;
        let is_allowed = authorize(&mut node, info, &subjects).await.is_ok();
        Ok((subjects.as_slice().to_vec(), is_allowed))
    }

    async fn try_call(&mut self, info: &CallInfo, own: &Target) {
        let requests = Requests::of(info);
        let (request, is_open) = (requests.minimal(own), info.is_open_to(&self.privileges));
        let subjects = match self.check(info, &request).await {
            Err(error) => return self.report(info, &request, format!("teach requests.rs its fields: {error}")),
            Ok((subjects, is_allowed)) if is_allowed == is_open => subjects,
            // The first alternative of this request is about the whole site.
            Ok((subjects, _)) if is_open && !self.is_cluster_wide && subjects.contains(&Subject::Cluster) => subjects,
            Ok(_) => return self.report(info, &request, format!("the check does not give {is_open}")),
        };
        if !is_open {
            let outcome = self.send(info, &request).await;
            if !is_forbidden(&outcome) {
                self.report(info, &request, format!("is not forbidden: {outcome:?}"));
            }
            return;
        }
        self.try_on_boss(info, &requests, &subjects).await;
        if !self.is_cluster_wide {
            self.try_outside(info, &requests, own).await;
        }
        let answer = format!("{:?}", self.send(info, &request).await);
        if !self.is_cluster_wide && (answer.contains("other.test") || answer.contains("marker")) {
            self.report(info, &request, format!("shows the other domain: {answer}"));
        }
    }

    async fn try_on_boss(&mut self, info: &CallInfo, requests: &Requests, subjects: &[Subject]) {
        let is_account = |subject: &Subject| {
            matches!(
                subject,
                Subject::Account(_) | Subject::AccountId(_) | Subject::Address(_)
            )
        };
        if info.kind.is_audited() && subjects.iter().any(is_account) && !self.privileges.is_cluster_administrator() {
            let request = requests.minimal(&self.boss);
            let outcome = self.send(info, &request).await;
            if !is_forbidden(&outcome) {
                self.report(info, &request, format!("is allowed on an administrator: {outcome:?}"));
            }
        }
    }

    async fn try_outside(&mut self, info: &CallInfo, requests: &Requests, own: &Target) {
        let (request, missing) = (requests.minimal(&self.foreign), target("ann@nowhere.test", 9_999));
        if request != requests.minimal(&missing) {
            let foreign = format!("{:?}", self.send(info, &request).await);
            let missing = format!("{:?}", self.send(info, &requests.minimal(&missing)).await);
            let expected =
                (missing.replace("nowhere.test", "other.test")).replace("9999", &self.foreign.id.to_string());
            if foreign != expected {
                self.report(info, &request, format!("{foreign} differs from {missing}"));
            }
        }
        let before = match info.kind {
            CallKind::Change => Some(self.foreign_state().await),
            CallKind::Read | CallKind::Private => None,
        };
        let mut accepted = Vec::new();
        for probe in requests.probes(own, &self.foreign) {
            let outcome = self.send(info, &probe).await;
            if format!("{outcome:?}").contains("marker") {
                self.report(info, &probe, format!("shows the other domain: {outcome:?}"));
            }
            accepted.extend(outcome.is_ok().then_some(probe));
        }
        if let Some(before) = before.filter(|_| !accepted.is_empty()) {
            let after = self.foreign_state().await;
            if before != after {
                self.report(info, &accepted.into(), format!("changes {before} to {after}"));
            }
        }
    }
}

fn target(address: &str, id: u64) -> Target {
    let address = address.to_owned();
    Target { address, id }
}

fn is_forbidden(outcome: &Result<Value, Failure>) -> bool {
    outcome
        .as_ref()
        .is_err_and(|failure| failure.code == FailureCode::Forbidden)
}

async fn fill_other_domain(admin: &AdminNode) {
    let ann = "ann@other.test";
    for address in ["marker-both@own.test", "marker-removed@other.test"] {
        admin.account(address).await;
    }
    let vacation = json!({"is_on": true, "subject": "marker", "text": "marker", "first_day": "", "last_day": ""});
    let calls = [
        (
            "account/address/add",
            json!({"account": ann, "address": "marker@other.test"}),
        ),
        (
            "account/address/add",
            json!({"account": "marker-both@own.test", "address": "both@other.test"}),
        ),
        ("account/remove", json!({"address": "marker-removed@other.test"})),
        ("account/set", json!({"address": ann, "settings": {"name": "marker"}})),
        (
            "account/forward",
            json!({"address": ann, "targets": ["marker-both@own.test"], "keeps_copy": true}),
        ),
        ("account/vacation", json!({"account": ann, "vacation": vacation})),
        (
            "account/moved",
            json!({"address": "marker-left@other.test", "moved_to": "marker@example.net"}),
        ),
        (
            "alias/add",
            json!({"address": "marker-alias@other.test", "targets": [ann]}),
        ),
        (
            "alias/add",
            json!({"address": "info@own.test", "targets": ["marker@other.test", "boss@own.test"]}),
        ),
        (
            "alias/catch-all",
            json!({"domain": "own.test", "target": "marker@other.test"}),
        ),
        (
            "send-as/set",
            json!({"account": ann, "from": "marker-office@other.test", "allowed": true}),
        ),
        (
            "list/set",
            json!({"account": ann, "pattern": "marker@example.net", "effect": "deny", "comment": ""}),
        ),
        (
            "list/set",
            json!({"pattern": "marker-site@example.net", "effect": "deny", "comment": ""}),
        ),
        (
            "mailing-list/create",
            json!({"address": "marker-list@other.test", "settings": []}),
        ),
        (
            "shared/add",
            json!({"address": "marker-shared@other.test", "members": [{"account": ann}]}),
        ),
        ("role/limit/set", json!({"domain": "other.test", "accounts_max": 1_000})),
        (
            "team/add",
            json!({"name": "marker-team", "addresses": ["marker-team@other.test"]}),
        ),
    ];
    admin.set_up(&calls).await;
}

async fn every_call_as(role: Role, scope: Scope) {
    let mut site = Box::pin(Site::new(role, scope)).await;
    let mut own = site.own_account(0).await;
    // Reads come first, because a change may store the foreign address that a probe has given it.
    let (changes, reads): (Vec<&CallInfo>, Vec<_>) = CALLS.iter().partition(|info| info.kind == CallKind::Change);
    for (number, info) in reads.into_iter().chain(changes).enumerate() {
        if info.kind == CallKind::Change && !info.needs_cluster() && info.is_open_to(&site.privileges) {
            own = site.own_account(number).await;
        }
        Box::pin(site.try_call(info, &own)).await;
    }
    let mut records = format!("{:?}", site.admin.dispatcher.context().local.journal.pending());
    let mut call = ListAudit::default();
    loop {
        let page = site.admin.call(call.clone()).await;
        records += &format!("{:?}", page.rows);
        call.cursor = page.next;
        if call.cursor.is_none() {
            break;
        }
    }
    assert!(records.contains("caller@own.test"), "nothing was recorded");
    assert!(!records.contains(SECRET), "a record has a secret: {records}");
    assert!(site.findings.is_empty(), "as {role}:\n{}", site.findings.join("\n"));
}

#[tokio::test]
async fn group_that_does_not_exist_is_not_found() {
    let (admin, ann) = (AdminNode::new().await, target("ann@demo.test", 1));
    let mut calls = Vec::new();
    for info in CALLS.iter().filter(|info| info.permission != Permission::Certificate) {
        let mut request = Requests::of(info).minimal(&ann);
        if let Some(group) = request.get_mut("group") {
            *group = json!(9_999);
            calls.push((Some(FailureCode::NotFound), &info.path["/v1/".len()..], request));
        }
    }
    assert!(!calls.is_empty());
    admin.expect(&certificate(), &calls).await;
}

macro_rules! role_tests {
    ($($name:ident: $role:ident in $scope:expr;)*) => {
        $(#[tokio::test]
        async fn $name() {
            Box::pin(every_call_as(Role::$role, $scope)).await;
        })*
    };
}

role_tests! {
    every_call_as_administrator: Administrator in Scope::Cluster;
    every_call_as_operator: Operator in Scope::Cluster;
    every_call_as_administrator_of_all_domains: DomainAdministrator in Scope::Cluster;
    every_call_as_help_desk: HelpDesk in Scope::Cluster;
    every_call_as_auditor: Auditor in Scope::Cluster;
    every_call_as_compliance_officer: ComplianceOfficer in Scope::Cluster;
    every_call_as_administrator_in_one_domain: Administrator in in_domain("own.test");
    every_call_as_domain_administrator: DomainAdministrator in in_domain("own.test");
    every_call_as_help_desk_in_one_domain: HelpDesk in in_domain("own.test");
    every_call_as_auditor_in_one_domain: Auditor in in_domain("own.test");
}
