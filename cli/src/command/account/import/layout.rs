//! Converts the rows of a table, which may be an export of Microsoft 365, Google Workspace or Active Directory, to our columns. No I/O.
//!
//! Invariant: the state of a login at another system can lock an account, and never unlocks one.

use anyhow::ensure;
use user_files::ldap_person::{self, Attributes, LoginState};
use user_files::sheet::{Row, Sheet};

use super::directory_values::{csvde_bytes, csvde_text, group_name, is_unjoined, proxy_addresses};
use super::entries::last_day;
use super::headings::{Foreign, Meaning, NO_HEADINGS, choose_columns, meanings_in};
use super::table::{ReadOptions, address_key, parse_end_date, parse_flag};
use super::unusable_passwords::is_pass_through;
use crate::command::account::columns::Column;

/// The columns that [`Layout::convert`] appends to each row.
const DERIVED: [Column; 5] = [
    Column::Address,
    Column::Aliases,
    Column::Locked,
    Column::EndDate,
    Column::PasswordHash,
];

/// The columns of one table.
pub(super) struct Layout {
    /// One for each heading, and then [`DERIVED`].
    pub(super) columns: Vec<Option<Column>>,
    /// The headings of the columns that are not imported.
    pub(super) ignored_headings: Vec<String>,
    /// Each with its index and heading.
    foreign: Vec<(Foreign, usize, String)>,
    /// Whether the table lists the objects of a directory, of which not all have mail.
    is_directory: bool,
}

/// The lines of which something was left out.
#[derive(Default)]
pub(super) struct Skipped {
    without_mail: Vec<usize>,
    foreign_addresses: Vec<usize>,
    unjoined: Vec<usize>,
}

impl Skipped {
    pub(super) fn counted(self) -> [(&'static str, Vec<usize>); 3] {
        [
            (
                "rows that are skipped because they are not persons with mail here",
                self.without_mail,
            ),
            (
                "addresses that are skipped because their domain has no accounts here",
                self.foreign_addresses,
            ),
            (
                "cells that are skipped because PowerShell wrote a type name for their values; export them with -join ';'",
                self.unjoined,
            ),
        ]
    }
}

impl Layout {
    pub(super) fn new(sheet: &Sheet) -> anyhow::Result<Self> {
        let (meanings, is_directory) = meanings_in(sheet);
        let mut layout = Self {
            columns: choose_columns(&sheet.headings, &meanings)?,
            ignored_headings: Vec::new(),
            foreign: Vec::new(),
            is_directory,
        };
        for (index, heading) in sheet.headings.iter().enumerate() {
            if let Some(Meaning::Foreign(foreign)) = meanings[index] {
                layout.foreign.push((foreign, index, heading.clone()));
            } else if layout.columns[index].is_none() && !heading.is_empty() {
                layout.ignored_headings.push(heading.clone());
            }
        }
        ensure!(
            is_directory || layout.columns.contains(&Some(Column::Address)),
            NO_HEADINGS
        );
        layout.columns.extend(DERIVED.map(Some));
        Ok(layout)
    }

    /// Rewrites the cells of a row to fit [`Self::columns`]. Returns false if the row is not imported.
    pub(super) fn convert(
        &self,
        row: &mut Row,
        options: &ReadOptions<'_>,
        skipped: &mut Skipped,
    ) -> Result<bool, String> {
        if let Some(defect) = row.defect {
            return Err(defect.to_owned());
        }
        row.cells.resize(self.columns.len() - DERIVED.len(), String::new());
        if self.is_directory {
            self.decode_directory_cells(row, skipped);
        }
        let cells = Cells { layout: self, row };
        let (address, mut aliases) = cells.addresses();
        let is_foreign = |address: &str| {
            let domain = address.rsplit_once('@').map_or("", |(_, domain)| domain);
            !options.domains.iter().any(|own| own.eq_ignore_ascii_case(domain))
        };
        // Each tenant of Microsoft 365 has accounts of its own in such a domain.
        let is_of_tenant = address.to_ascii_lowercase().ends_with(".onmicrosoft.com") && is_foreign(&address);
        if self.is_directory && (address.is_empty() || is_of_tenant || !cells.is_person()) {
            skipped.without_mail.push(row.line);
            return Ok(false);
        }
        let is_only_login_name =
            self.index_of(Column::Address).is_none() && address == cells.text(Foreign::PrincipalName);
        if is_only_login_name && is_foreign(&address_key(&address)) {
            return Err(format!(
                "it has only the login name {address}, whose domain has no accounts here; export the attribute mail too, or add the domain"
            ));
        }
        (skipped.foreign_addresses).extend(aliases.extract_if(.., |alias| is_foreign(alias)).map(|_| row.line));
        let login = LoginState::read(&cells);
        if let Some(flaw) = login.flaws.first() {
            return Err(flaw.clone());
        }
        let locked = if login.is_locked || cells.is_blocked()? {
            "yes"
        } else {
            ""
        };
        let (end_date, hash) = (cells.end_date(&login, options)?, cells.hash());
        if let Some(index) = self.index_of(Column::Password) {
            // Google's export has asterisks for each password.
            if hash.is_some() || row.cells[index].bytes().all(|byte| byte == b'*') {
                row.cells[index].clear();
            }
        }
        let (aliases, hash) = (aliases.join(" "), hash.unwrap_or_default());
        row.cells.extend([address, aliases, locked.to_owned(), end_date, hash]);
        Ok(true)
    }

    /// The index of a column that the file has.
    fn index_of(&self, wanted: Column) -> Option<usize> {
        let in_file = &self.columns[..self.columns.len() - DERIVED.len()];
        in_file.iter().position(|column| *column == Some(wanted))
    }

    fn decode_directory_cells(&self, row: &mut Row, skipped: &mut Skipped) {
        for (index, (cell, column)) in row.cells.iter_mut().zip(&self.columns).enumerate() {
            if is_unjoined(cell) {
                let is_used = column.is_some() || self.foreign.iter().any(|(_, other, _)| *other == index);
                skipped.unjoined.extend(is_used.then_some(row.line));
                cell.clear();
            } else if *column == Some(Column::Uuid) {
                let guid = csvde_bytes(cell).and_then(|bytes| ldap_person::guid_in_text_order(&bytes));
                *cell = guid.map_or(cell.clone(), hex::encode);
            } else if *column == Some(Column::Teams) {
                *cell = Vec::from_iter(cell.split(';').map(|group| group_name(csvde_text(group)))).join(";");
            } else {
                *cell = csvde_text(cell);
            }
        }
    }
}

/// A row that has a cell for each heading.
struct Cells<'a> {
    layout: &'a Layout,
    row: &'a Row,
}

impl Attributes for Cells<'_> {
    fn all(&self, name: &str) -> Vec<&[u8]> {
        let columns = self.layout.foreign.iter();
        let matching = columns.filter(|(.., heading)| heading.eq_ignore_ascii_case(name));
        matching
            .map(|(_, index, _)| self.row.cells[*index].as_bytes())
            .collect()
    }

    fn dn(&self) -> &str {
        ""
    }
}

impl Cells<'_> {
    /// The cell of a column, if it is not empty, and its heading.
    fn foreign(&self, wanted: Foreign) -> Option<(&str, &str)> {
        let (_, index, heading) = self.layout.foreign.iter().find(|(foreign, ..)| *foreign == wanted)?;
        Some((&*self.row.cells[*index], &**heading)).filter(|(cell, _)| !cell.is_empty())
    }

    fn text(&self, wanted: Foreign) -> &str {
        self.foreign(wanted).map_or("", |(cell, _)| cell)
    }

    /// The first address, which is empty if there is none, and those of `proxyAddresses`.
    fn addresses(&self) -> (String, Vec<String>) {
        let proxies = proxy_addresses(self.text(Foreign::ProxyAddresses));
        let primary = proxies
            .iter()
            .find(|(_, is_primary)| *is_primary)
            .map(|(address, _)| *address);
        let address = match self.layout.index_of(Column::Address) {
            Some(index) => Some(&*self.row.cells[index])
                .filter(|cell| !cell.is_empty())
                .or(primary),
            None => primary.or(Some(self.text(Foreign::PrincipalName))),
        };
        let address = address.unwrap_or_default();
        let aliases = proxies.iter().map(|(alias, _)| address_key(alias));
        (
            address.to_owned(),
            aliases.filter(|alias| *alias != address_key(address)).collect(),
        )
    }

    /// False for groups, machines, contacts and the guests of a tenant.
    fn is_person(&self) -> bool {
        let mut classes = self.text(Foreign::ObjectClass).split(';');
        !classes.any(|class| matches!(class, "group" | "computer" | "contact"))
            && !self.text(Foreign::PrincipalName).contains("#EXT#")
    }

    fn is_blocked(&self) -> Result<bool, String> {
        let flag = |column| {
            self.foreign(column)
                .map(|(cell, heading)| parse_flag(heading, cell))
                .transpose()
        };
        let is_suspended = match self.foreign(Foreign::Status) {
            None | Some(("Active", _)) => false,
            Some(("Suspended" | "Archived", _)) => true,
            Some((_, heading)) => return Err(format!("\"{heading}\" must be Active, Suspended or Archived")),
        };
        Ok(is_suspended || flag(Foreign::Blocked)? == Some(true) || flag(Foreign::Enabled)? == Some(false))
    }

    /// The last day of logins, or an empty text.
    fn end_date(&self, login: &LoginState, options: &ReadOptions<'_>) -> Result<String, String> {
        if let Some(end_ms) = login.end_ms {
            return Ok(last_day(end_ms, options.now_ms).unwrap_or_default());
        }
        let Some(day) = self
            .text(Foreign::ExpiryTime)
            .split([' ', 'T'])
            .next()
            .filter(|day| !day.is_empty())
        else {
            return Ok(String::new());
        };
        let day = parse_end_date(day, options.date_order)?.parse::<jiff::civil::Date>();
        Ok(day
            .and_then(jiff::civil::Date::yesterday)
            .map(|day| day.to_string())
            .unwrap_or_default())
    }

    /// The cell of the column of passwords, with its scheme, if it is not a password.
    fn hash(&self) -> Option<String> {
        let password = &self.row.cells[self.layout.index_of(Column::Password)?];
        match self.text(Foreign::HashFunction) {
            _ if password.bytes().all(|byte| byte == b'*') => None,
            "" => is_pass_through(password).then(|| password.clone()),
            function => Some(format!(
                "{{{}}}{password}",
                function.replace('-', "").to_ascii_uppercase()
            )),
        }
    }
}

#[cfg(test)]
mod tests {
    use admin_api::ImportRow;

    use super::super::table::Table;
    use super::*;

    fn parse(text: &str) -> Table {
        let options = ReadOptions {
            domains: &["a.org".to_owned()],
            ..ReadOptions::default()
        };
        let table = Table::parse(text, &options).unwrap();
        assert_eq!(table.errors, [], "{text}");
        table
    }

    /// The values that are set.
    fn summary(row: &ImportRow) -> String {
        let (settings, aliases) = (
            &row.settings,
            Some(row.aliases.join(" ")).filter(|text| !text.is_empty()),
        );
        let values = [
            Some(&row.address),
            aliases.as_ref(),
            settings.name.as_ref(),
            settings.given_name.as_ref(),
            settings.surname.as_ref(),
            settings.uid.as_ref(),
            settings.uuid.as_ref(),
            settings.phone.as_ref(),
            settings.room.as_ref(),
            settings.end_date.as_ref(),
            row.password.as_ref().map(|password| &password.0),
        ];
        let mut texts = Vec::from_iter(values.into_iter().flatten().cloned());
        texts.extend(row.password_hash.as_ref().map(|hash| format!("hash {}", hash.0)));
        texts.extend(settings.is_locked.map(|is_locked| format!("locked {is_locked}")));
        texts.join(" | ")
    }

    fn accounts(text: &str) -> Vec<String> {
        parse(text).entries.iter().map(|entry| summary(&entry.row)).collect()
    }

    #[test]
    fn headings_in_other_languages_give_the_same_account_and_teams() {
        for headings in [
            "Email,First name,Last name,Office Phone,Office,Groups,Mobile",
            "E-Mail-Adresse,Vorname,Name,Telefon,Raum,Gruppen,Adresse",
            "Courriel,Prénom,Nom,Téléphone (bureau),Bureau,Groupes,Tél. mobile",
            "Correo electrónico,Nombre,Apellidos,Teléfono,Oficina,Grupos,Dirección",
            "Username,First name,Last name,Office phone,Office number,Teams,Address",
            "address,given name,surname,phone,room,teams,Office Phone",
        ] {
            let table = parse(&format!("{headings}\nida@a.org,Ida,Noether,12,B3,\"Lab, IT\",9"));
            assert_eq!(
                summary(&table.entries[0].row),
                "ida@a.org | Ida | Noether | 12 | B3",
                "{headings}"
            );
            assert_eq!(Vec::from_iter(table.teams.iter().map(|team| &team.name)), ["Lab", "IT"]);
            assert_eq!(table.ignored_headings, [headings.rsplit(',').next().unwrap()]);
        }
    }

    #[test]
    fn exports_of_microsoft_365_give_addresses_and_locks() {
        let text = "Block credential,Display name,Office,Proxy addresses,User principal name\n\
            False,Ida,B3,smtp:i+x@a.org+SMTP:ida@a.org+smtp:ida@t.onmicrosoft.com+SIP:sip@a.org,noether@a.org\n\
            True,Max,,,max@a.org\nFalse,Guest,,SMTP:g@far.org,g_far.org#EXT#@t.onmicrosoft.com";
        assert_eq!(
            accounts(text),
            ["ida@a.org | i+x@a.org | Ida | B3", "max@a.org | Max | locked true"]
        );
        assert_eq!(parse(text).notes.len(), 2);
        let text = "version:v1.0\nName [displayName] Required,User name [userPrincipalName] Required,\
            Initial password [passwordProfile] Required,Block sign in (Yes/No) [accountEnabled] Required\n\
            Ida,ida@a.org,long secret,No\nMax,max@a.org,,Yes";
        assert_eq!(
            accounts(text),
            ["ida@a.org | Ida | long secret", "max@a.org | Max | locked true"]
        );
    }

    #[test]
    fn cells_decide_what_a_heading_of_a_directory_means() {
        for (text, expected) in [
            (
                "address,alias,UPN\nida@a.org,i@a.org,noether@a.org",
                "ida@a.org | i@a.org",
            ),
            (
                "Id,Alias,PrimarySmtpAddress\nIda N,ida,ida@a.org\nAdmin,admin,admin@t.onmicrosoft.com",
                "ida@a.org",
            ),
            (
                "id,Address,UPN\n6f9619ff-8b86-d011-b42d-00c04fc964ff,Main Street,ida@a.org",
                "ida@a.org | 6f9619ff-8b86-d011-b42d-00c04fc964ff",
            ),
            (
                "UPN;proxyAddresses\ni@corp.local;[\"SMTP:ida@a.org\",\"smtp:i@a.org\"]",
                "ida@a.org | i@a.org",
            ),
        ] {
            assert_eq!(accounts(text), [expected]);
        }
        let table = Table::parse("Name,UPN\nIda,ida@corp.local", &ReadOptions::default()).unwrap();
        assert!(table.errors[0].error.contains("export the attribute mail"));
    }

    #[test]
    fn export_of_google_gives_neither_asterisks_nor_a_hash_as_a_password() {
        let text = "First Name [Required],Email Address [Required],Password [Required],Password Hash Function [UPLOAD ONLY],\
            Status [READ ONLY],Home Secondary Email,Work Phone\n\
            Ida,ida@a.org,****,,Active,i@far.org,12\nMax,max@a.org,00ff,SHA-1,Suspended\nBo,bo@a.org,{SASL}bo@A";
        let expected = [
            "ida@a.org | Ida | 12",
            "max@a.org | Max | hash {SHA1}00ff | locked true",
            "bo@a.org | Bo | hash {SASL}bo@A",
        ];
        assert_eq!(accounts(text), expected);
    }

    #[test]
    fn export_of_gam_gives_names_and_locks() {
        let text = "primaryEmail,name.familyName,name.fullName,name.givenName,suspended\nbo@a.org,Ek,Bo Ek,Bo,True";
        assert_eq!(accounts(text), ["bo@a.org | Bo Ek | Bo | Ek | locked true"]);
    }

    #[test]
    fn exports_of_active_directory_give_persons_with_their_groups_and_restrictions() {
        let text = "#TYPE Microsoft.ActiveDirectory.Management.ADUser\n\
            Name,DisplayName,EmailAddress,mail,SamAccountName,UserPrincipalName,Enabled,AccountExpirationDate,MemberOf\n\
            inoether,Ida,ida@a.org,ida@a.org,ida,ida@corp.local,False,01.04.2027 00:00:00,System.Object[]\n\
            krbtgt,,,,krbtgt,,False";
        assert_eq!(accounts(text), ["ida@a.org | Ida | ida | 2027-03-31 | locked true"]);
        assert!(parse(text).notes[1].contains("-join"));
        let text = "objectClass,sn,mail,sAMAccountName,userAccountControl,accountExpires,objectGUID,memberOf\n\
            user,X'4dc3bc6c',m@a.org,m,514,133802676000000000,X'000102030405060708090a0b0c0d0e0f',\"CN=Lab,DC=a;CN=IT,DC=a\"\n\
            group,,lab@a.org,lab";
        let expected = "m@a.org | Mül | m | 030201000504070608090a0b0c0d0e0f | 2025-01-01 | locked true";
        assert_eq!(accounts(text), [expected]);
        assert_eq!(
            Vec::from_iter(parse(text).teams.into_iter().map(|team| team.name)),
            ["Lab", "IT"]
        );
    }
}
