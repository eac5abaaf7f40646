//! Sends every form, as an administrator and in each other role.

use std::collections::BTreeSet;

use admin_api::Privileges;
use web::console::dialogs;

use super::*;

/// An action, its fields, and the status and a part of the page that follows. Each builds on those before it.
#[rustfmt::skip]
const FORMS: &[(&str, &str, u16, &str)] = &[
    ("add-domain", "domain=new.test", 200, "new.test is added."),
    ("catch-all", "domain=new.test&target=ann@demo.test", 200, "goes to ann@demo.test"),
    ("catch-all", "domain=new.test", 200, "is refused"),
    ("subaddresses", "domain=new.test", 200, "counts as unknown"),
    ("domain-limits", "domain=new.test&accounts=7&quota=2", 200, "0 of 7"),
    ("remove-domain", "domain=new.test", 200, "new.test is removed."),
    ("add-account", "address=bob@demo.test&name=Bob Stone&quota=0.5", 200, "class=\"secret\""),
    ("quota", "address=bob@demo.test&quota=2", 200, "of 2.0 GiB"),
    ("edit-account", "address=bob@demo.test&name=Bob Hill&room=12&last_day=2020-01-31", 200, "The account has expired"),
    ("lock", "address=ann@demo.test", 200, "The account is locked"),
    ("unlock", "address=ann@demo.test", 200, "ann@demo.test is unlocked."),
    ("disable", "address=ann@demo.test", 200, "New mail is refused"),
    ("enable", "address=ann@demo.test", 200, "New mail arrives in the inbox"),
    ("reset-password", "address=ann@demo.test", 200, "class=\"secret\""),
    ("remove-second-factor", "address=ann@demo.test", 0, ""),
    ("rename-passkey", "address=ann@demo.test&name=phone&new=key", 0, ""),
    ("remove-passkey", "address=ann@demo.test&name=phone", 0, ""),
    ("sign-out", "address=ann@demo.test", 200, "Ended: 0 sessions."),
    ("trust", "address=ann@demo.test", 200, "no longer suspected"),
    ("add-address", "address=ann@demo.test&other=a+b@demo.test", 0, ""),
    ("add-address", "address=ann@demo.test&other=anna@demo.test", 200, "anna@demo.test is added."),
    ("remove-address", "address=ann@demo.test&other=anna@demo.test", 200, "anna@demo.test is removed."),
    ("forward", "address=ann@demo.test&targets=bob@demo.test", 200, "No copy stays here."),
    ("stop-forwarding", "address=ann@demo.test", 200, "The forwarding is stopped."),
    ("vacation", "address=ann@demo.test&on=on&text=Back on Monday", 200, "Back on Monday"),
    ("undelete", "address=ann@demo.test", 200, "Brought back: 0 messages."),
    ("undelete-events", "address=ann@demo.test", 200, "Brought back: 0 events."),
    ("undelete-contacts", "address=ann@demo.test", 200, "Brought back: 0 contacts."),
    ("add-spam-rule", "pattern=Spam.example&effect=junk&days=7&comment=Ticket 12", 200, "Ticket 12"),
    ("add-spam-rule", "pattern=spam.example&effect=deny&days=0", 422, "at least one day"),
    ("remove-spam-rule", "pattern=spam.example", 200, "There is no such rule."),
    ("unblock", "address=ann@demo.test&client=192.0.2.9", 200, "No node blocks 192.0.2.9"),
    ("unblock", "address=ann@demo.test&client=somewhere", 422, "no IP address"),
    ("remove-message", "id=unknown@far.example", 422, "No message matches."),
    ("default-quota", "quota=3", 200, "3.0 GiB"),
    ("default-quota", "quota=0", 200, "no limit"),
    ("time-zone", "zone=Atlantis/Centre", 422, "Nothing was changed"),
    ("time-zone", "zone=UTC", 200, "The time zone is saved."),
    ("second-factor-rule", "rule=optional", 200, "The rule is saved."),
    ("retention", "undelete=9&junk=30&trash=0", 200, "for 9 days. Mail in Junk is deleted after 30 days, and mail in Trash stays."),
    ("move-account", "address=ann@demo.test&class=unknown", 0, ""),
    ("move-account", "address=ann@demo.test", 422, "either a group or a class"),
    ("set-class", "class=ssd&shelves=n1/s9", 0, ""),
    ("set-class", "class=ssd&groups=one", 422, "is not the number of a group"),
    ("add-alias", "address=info@demo.test&targets=ann@demo.test", 200, "info@demo.test is added."),
    ("add-alias-targets", "address=info@demo.test&targets=bob@demo.test", 200, "bob@demo.test"),
    ("remove-alias-target", "address=info@demo.test&target=ann@demo.test", 200, "ann@demo.test is removed."),
    ("remove-alias", "address=info@demo.test", 200, "No alias matches."),
    ("add-team", "name=inner", 200, "The team is added."),
    ("add-team", "name=staff&addresses=staff@demo.test", 200, "staff@demo.test"),
    ("edit-team", "name=staff&description=All of us", 200, "All of us"),
    ("add-team-members", "name=staff&people=ann@demo.test\r\nbob@demo.test&teams=inner", 200, "bob@demo.test"),
    ("remove-team-member", "name=staff&address=bob@demo.test", 200, "bob@demo.test is removed."),
    ("remove-nested-team", "name=staff&team=inner", 200, "inner is removed."),
    ("add-shared-mailbox", "address=office@demo.test&members=staff&rights=write&send=as", 200, "Read and change, send as it"),
    ("give-access", "address=office@demo.test&who=bob@demo.test&rights=read&until=2090-01-31", 200, "until 2090-01-31"),
    ("end-access", "address=office@demo.test&who=team staff", 200, "The access is changed."),
    ("add-room", "address=room@demo.test&name=Room 4&minutes=90", 200, "The room is added."),
    ("booking-rules", "address=room@demo.test&days=30", 200, "Accepts by itself, up to 30 days ahead"),
    ("booking-rules", "address=room@demo.test&approval=on", 200, "approve a booking yet"),
    ("revoke-calendar-links", "address=room@demo.test", 200, "Revoked: 0 links."),
    ("give-role", "who=inner&role=help-desk&domains=demo.test", 200, "The role is given."),
    ("take-role", "who=team inner&role=help-desk", 200, "The role is taken away."),
    ("add-hold", "name=Tax&reason=Audit&days=9&accounts=ann@demo.test", 200, "Held: 1 account."),
    ("extend-hold", "name=Tax&days=9&accounts=bob@demo.test", 200, "Held: 2 accounts."),
    ("release-account", "name=Tax&id=1", 200, "To be released: 1 account."),
    ("release-hold", "name=Tax", 200, "The hold ends on"),
    ("keep-hold", "name=Tax", 200, "Held: 2 accounts."),
    ("release-hold", "name=Tax&now=on", 200, "There are no holds."),
    ("set-expiry", "scope=team inner&days=365", 200, "365 days"),
    ("remove-expiry", "scope=team inner", 200, "No rule deletes old mail."),
    ("remove-team", "name=inner", 200, "The team inner is removed."),
    ("create-token", "name=payroll&view-accounts=on", 200, "class=\"secret\""),
    ("create-token", "name=all&audit=on&domains=,", 422, "names nothing"),
    ("create-token", "name=none", 422, "A token needs"),
    ("revoke-token", "name=payroll", 200, "There are no tokens."),
    ("enable-cases", "", 200, "Cases are switched on."),
    ("open-case", "name=one&reason=Order&auditor=ann@demo.test&all=on&words=east, west", 200, "east, west"),
    ("approve-case", "name=one&confirmed=yes", 422, "A second person"),
    ("retry-case", "name=one", 422, "is not approved"),
    ("reject-case", "name=one", 200, "The case is rejected."),
    ("open-case", "name=two&reason=Order&auditor=ann@demo.test&domains=demo.test&since=2020-01-31", 200, "2020-01-31"),
    ("close-case", "name=two", 200, "The case is closed."),
    ("disable-cases", "", 200, "Cases are switched off."),
    ("add-list", "address=news@demo.test&who-may-post=members&join=confirm&archive=members", 200, "The list is added."),
    ("edit-list", "address=news@demo.test&who-may-post=moderators&join=closed&archive=off", 200, "Only moderators"),
    ("edit-list", "address=news@demo.test&who-may-post=moderators&join=closed&archive=off&language=de", 200, "Deutsch"),
    ("add-list-members", "address=news@demo.test&members=ann@demo.test,nonsense", 200, "Not addresses: nonsense."),
    ("add-list-members", "address=news@demo.test&members=\"Doe, Jo\" <jo@far.example>", 200, "Doe, Jo"),
    ("remove-list-member", "address=news@demo.test&member=ann@demo.test", 200, "Removed: 1 member."),
    ("remove-list", "address=news@demo.test", 200, "The list is removed"),
    ("rename", "address=bob@demo.test&new=rob@demo.test", 200, "Will be done"),
    ("rename", "address=bob@demo.test&new=rob@demo.test&confirmed=yes", 200, "The account is renamed"),
    ("secure", "address=rob@demo.test&confirmed=yes", 200, "class=\"secret\""),
    ("leave", "address=rob@demo.test&reply=Gone&confirmed=yes", 200, "The person has left"),
    ("remove-account", "address=ann@demo.test&confirmed=yes", 200, "The account is removed"),
    ("bring-back", "id=1&address=ann@demo.test", 200, "The account is back"),
    ("remove-account", "address=ann@demo.test&confirmed=yes", 200, "The account is removed"),
    ("erase", "id=1&address=ann@demo.test", 200, "The mail is being erased"),
    ("queued-message", "id=1&to=a@far.example&what=hold", 200, "No delivery was changed."),
    ("queued-mail", "domain=far.example&what=remove", 200, "Delete without telling the sender"),
    ("queued-mail", "domain=far.example&what=retry&confirmed=yes", 200, "No delivery was changed."),
    ("suppress-reports", "target=Far.example&reason=has asked", 200, "far.example"),
    ("unsuppress-reports", "target=far.example", 200, "The list is empty."),
    // The node in memory has no real shelves and no backup. The scenario `console-test` makes such changes.
    ("moderate", "address=news@demo.test&item=1&decision=approve", 0, ""),
    ("drain-node", "node=n9", 0, ""),
    ("undrain-node", "node=n9", 0, ""),
    ("restart-node", "node=n1", 422, "Nothing was changed"),
    ("drain-shelf", "node=n1&shelf=s9", 0, ""),
    ("undrain-shelf", "node=n1&shelf=s9", 0, ""),
    ("replace-shelf", "node=n1&shelf=s9", 0, ""),
    ("recheck-shelf", "node=n1&shelf=s9", 0, ""),
    ("scrub-shelf", "node=n1&shelf=s9", 0, ""),
    ("trust-shelf", "node=n1&shelf=s9", 0, ""),
    ("pause-rebalance", "", 0, ""),
    ("resume-rebalance", "", 0, ""),
    ("stop-rebalance", "", 0, ""),
    ("rebalance", "pace=slow", 0, ""),
    ("run-backup", "", 0, ""),
    ("backup-schedule", "at=02:30&days=2", 0, ""),
    ("stop-restore", "node=n1&job=1", 0, ""),
    ("restore", "node=n1&place=/nowhere&address=rob@demo.test&key=k", 0, ""),
];

#[tokio::test]
async fn administrator_can_send_every_form() {
    let site = Site::new().await;
    site.admin.account("ann@demo.test").await;
    let (boss, mut findings) = (site.administrator().await, Vec::new());
    for &(action, fields, status, part) in FORMS {
        let seen = boss.post(action, fields).await;
        let is_expected = match status {
            // It has reached its handler, whose answer is shown.
            0 => seen.status == 200 || seen.status != 403 && seen.text.contains("Nothing was changed"),
            _ => seen.status == status && seen.text.contains(part) && !seen.text.contains("Only the first part"),
        };
        findings.extend((!is_expected).then(|| format!("{action} {fields}: {seen}")));
    }
    assert!(findings.is_empty(), "{}", findings.join("\n\n"));
    let sent = BTreeSet::from_iter(FORMS.iter().map(|form| form.0));
    assert_eq!(sent, dialogs().map(|(dialog, _)| dialog.name).collect());
}

#[tokio::test]
async fn form_is_refused_in_each_role_that_lacks_its_call() {
    let site = Site::new().await;
    site.admin.account("ann@demo.test").await;
    let mut findings = Vec::new();
    for role in Role::ALL.into_iter().filter(|role| *role != Role::Administrator) {
        let browser = site.person(&format!("{role}@demo.test"), role, Scope::Cluster).await;
        let privileges = Privileges::of_roles([(role, Scope::Cluster)]);
        for (dialog, _) in dialogs().filter(|(_, info)| !info.is_open_to(&privileges)) {
            let name = dialog.name;
            let fields = FORMS.iter().find(|form| form.0 == name).unwrap().1;
            for seen in [
                browser.get(&format!("/do/{name}")).await,
                browser.post(name, fields).await,
            ] {
                findings.extend((seen.status != 403).then(|| format!("{role} {name}: {seen}")));
            }
        }
    }
    assert!(findings.is_empty(), "{}", findings.join("\n\n"));
}

#[tokio::test]
async fn refused_form_says_why_and_keeps_its_input_but_no_secret() {
    let site = Site::new().await;
    let boss = site.administrator().await;
    let seen = boss
        .post(
            "add-account",
            &format!("address=bob@demo.test&name={MARKUP}&quota=5 GB"),
        )
        .await;
    seen.has(422, "is not a size");
    seen.has(422, "value=\"&#60;b&#62;&#34;x&#34;&#60;/b&#62;\"");
    boss.post("add-account", "name=Bob").await.has(422, "Fill in the field");
    boss.post("add-account", "address=boss@demo.test")
        .await
        .has(422, "value=\"boss@demo.test\"");
    let seen = boss
        .post(
            "restore",
            "node=n1&place=/nowhere&address=boss@demo.test&key=my-backup-key",
        )
        .await;
    assert!(
        seen.text.contains("Nothing was changed") && !seen.text.contains("my-backup-key"),
        "{seen}"
    );
}

#[tokio::test]
async fn restore_into_a_newer_account_needs_a_confirmation() {
    let site = Site::new().await;
    let boss = site.administrator().await;
    site.admin.account("ann@demo.test").await;
    // The node's own refusal of the key shows that the console has made the call.
    for (fields, expected) in [
        (
            "address=ann@demo.test&at=1980-01-01T00:00",
            "was created after that time",
        ),
        (
            "address=ann@demo.test&at=1980-01-01T00:00&newer=yes",
            "backup key must begin",
        ),
        ("address=ann@demo.test&at=2200-01-01T00:00", "backup key must begin"),
        ("address=ann@demo.test", "backup key must begin"),
        ("address=former@demo.test&at=1980-01-01T00:00", "backup key must begin"),
    ] {
        let fields = format!("node=n1&place=/nowhere&key=k&{fields}");
        boss.post("restore", &fields).await.has(422, expected);
    }
}

#[tokio::test]
async fn event_changes_nothing_before_its_preview_is_confirmed() {
    let site = Site::new().await;
    let boss = site.administrator().await;
    site.admin.account("ann@demo.test").await;
    boss.post("remove-account", "address=ann@demo.test")
        .await
        .has(200, "name=\"confirmed\"");
    boss.get("/accounts").await.has(200, "ann@demo.test");
}

#[tokio::test]
async fn form_that_edits_settings_is_sent_with_save() {
    let site = Site::new().await;
    let boss = site.administrator().await;
    boss.get("/do/edit-account?address=boss@demo.test")
        .await
        .has(200, ">Save</button>");
}

#[test]
fn every_form_shows_the_values_that_its_link_brings() {
    for (dialog, _) in dialogs() {
        for key in dialog.keys {
            let place = format!("{{{key}}}");
            assert!(
                dialog.title.contains(&place) || dialog.effect.contains(&place),
                "{} hides {key}",
                dialog.name
            );
        }
    }
}
