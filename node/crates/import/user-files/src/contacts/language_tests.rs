//! The tables of Outlook and Google, in each language and form.

use encoding_rs::{Encoding, WINDOWS_1252};

use super::tests::cards;
use super::{ReadError, ReadOptions, read};

/// The same columns of Outlook in each language, and the values of its settings that are not set.
#[rustfmt::skip]
const OUTLOOK: [(&str, &str); 8] = [
    ("Title;First Name;Last Name;Company;Job Title;Business Street;Business Street 2;Business City;Business Postal Code;Home City;\
      Home Country/Region;Other City;Business Phone;Home Phone 2;Mobile Phone;Business Fax;E-mail Address;E-mail Type;\
      E-mail Display Name;Categories;Birthday;Anniversary;Priority;Private;Gender", "0/0/00;Normal;False;Unspecified"),
    ("Anrede;Vorname;Nachname;Firma;Position;Straße geschäftlich;Straße geschäftlich 2;Ort geschäftlich;Postleitzahl geschäftlich;\
      Ort privat;Land/Region privat;Weiterer Ort;Telefon geschäftlich;Telefon (privat 2);Mobiltelefon;Fax geschäftlich;\
      E-Mail-Adresse;E-Mail-Typ;E-Mail: Angezeigter Name;Kategorien;Geburtstag;Jahrestag;Priorität;Privat;Geschlecht",
     "0.0.00;Normal;Aus;Keine Angabe"),
    ("Titre;Prénom;Nom;Société;Titre;Rue (bureau);Rue (bureau) 2;Ville (bureau);Code postal (bureau);Ville (domicile);\
      Pays/Région (domicile);Ville (autre);Téléphone (bureau);Téléphone 2 (domicile);Tél. mobile;Télécopie (bureau);\
      Adresse de courrier;Type de courrier;Nom complet de l’adresse de courrier;Catégories;Anniversaire;\
      Anniversaire de mariage ou fête;Priorité;Privé;Sexe", "0/0/00;Normale;Faux;Non spécifié"),
    ("Tratamiento;Nombre;Apellidos;Organización;Puesto;Calle del trabajo;Calle del trabajo 2;Ciudad de trabajo;\
      Código postal del trabajo;Ciudad del domicilio;País o región del domicilio;Otra ciudad;Teléfono del trabajo;Particular;\
      Teléfono móvil;Fax del trabajo;Dirección de correo electrónico;Tipo de correo electrónico;\
      Nombre de pantalla de correo electrónico;Categorías;Cumpleaños;Aniversario;Prioridad;Privado;Género",
     "0/0/00;Normal;Falso;Sin especificar"),
    ("Titolo;Nome;Cognome;Società;Posizione;Via (uff.);Via (uff.) 2;Città (uff.);CAP (uff.);Città (ab.);\
      Paese/area geografica (ab.);Altra città;Ufficio;Abitazione 2;Cellulare;Fax (uff.);Indirizzo posta elettronica;\
      Tipo posta elettronica;Nome visualizzato posta elettronica;Categorie;Compleanno;Anniversario;Priorità;Privato;Sesso",
     "00/00/00;Normale;Falso;Non specificato"),
    ("Titel;Voornaam;Achternaam;Bedrijf;Functie;Werkadres, straat;Werkadres 2, straat;Werkadres, plaats;Werkadres, postcode;\
      Huisadres, plaats;Land/regio (thuis);Ander adres, plaats;Telefoon op werk;Telefoon thuis 2;Mobiele telefoon;Fax op werk;\
      E-mailadres;E-mailtype;Weergavenaam voor e-mail;Categorieën;Verjaardag;Speciale datum;Prioriteit;Privé;Geslacht",
     "0-0-00;Normaal;Onwaar;Niet-gespecificeerd"),
    ("Tratamento;Primeiro nome;Sobrenome;Empresa;Cargo;Business Street;Rua do endereço comercial 2;Business City;\
      Business Postal Code;Cidade do endereço residencial;País/Região de Residência;Outra cidade;Telefone comercial;\
      Telefone residencial 2;Telefone celular;Fax comercial;E-mail Address;Tipo de email;Nome para exibição do email;Categorias;\
      Aniversário;Datas especiais;Prioridade;Privado;Sexo", "0/0/00;Normal;Falso;Não especificado"),
    ("Título;Primeiro nome;Apelido;Empresa;Cargo;Rua da empresa;Rua da empresa 2;Localidade da empresa;Código postal da empresa;\
      Localidade da residência;País da Residência/Região;Localidade do outro endereço;Telefone da empresa;\
      2º telefone da residência;Telemóvel;Fax da empresa;Endereço de correio electrónico;Tipo de correio electrónico;\
      Nome a apresentar para o correio electrónico;Categorias;Data de nascimento;Aniversário;Prioridade;Privado;Sexo",
     "0-0-00;Normal;Falso;Não especificado"),
];

#[test]
fn outlook_gives_the_same_card_in_each_language() {
    let row = "Dr.;Zoé;Sá;Lab;Chef;A;B;Ulm;89;Rom;IT;Pau;1;2;3;4;/o=Lab/cn=zoe;EX;Zoé Sá (z@x);\"a;b\";24/3/1970";
    let card = "FN:Dr. Zoé Sá | N:Sá;Zoé;;Dr.; | TEL;TYPE=WORK:1 | TEL;TYPE=HOME:2 | TEL;TYPE=CELL:3 | TEL;TYPE=WORK,FAX:4 | \
        EMAIL:z@x | ADR;TYPE=HOME:;;;Rom;;;IT | ADR;TYPE=OTHER:;;;Pau;;; | ADR;TYPE=WORK:;;A\\nB;Ulm;;89; | ORG:Lab | TITLE:Chef | \
        BDAY:1970-03-24 | CATEGORIES:a,b";
    for (headings, unset) in OUTLOOK {
        let file = format!("{headings}\r\n{row};{unset}\r\n");
        assert_eq!(cards(WINDOWS_1252.encode(&file).0), ["Outlook", card], "{headings}");
    }
}

#[test]
fn each_code_page_of_windows_is_offered_with_the_right_sample() {
    for (label, name) in [
        ("windows-1250", "Dvořák"),
        ("windows-1253", "Νίκος"),
        ("windows-1254", "Işık"),
        ("windows-1255", "דוד"),
        ("shift_jis", "ソニー"),
        ("gbk", "王芳"),
        ("euc-kr", "김민수"),
    ] {
        let (encoding, text) = (Encoding::for_label(label.as_bytes()), format!("name,email\n{name},a@x"));
        let file = encoding.unwrap().encode(&text).0;
        let Err(ReadError::UnknownCharset(unknown)) = read(&file, ReadOptions::default()) else {
            panic!("{label} was guessed");
        };
        assert!(unknown.samples().contains(&(label, name.to_owned())), "{label}");
        let options = ReadOptions {
            encoding,
            ..ReadOptions::default()
        };
        let entries = read(&file, options).unwrap().entries;
        assert_eq!(entries[0].card.as_ref().unwrap().display_name(), name);
    }
}

#[test]
fn exchange_path_is_never_a_mail_address() {
    let file = "Name,E-mail Address,E-mail Display Name,E-mail 2 Address,E-mail 2 Type,E-mail 2 Display Name\n\
        Ann,a@x,Ann (a@x),/O=Lab/CN=ann@old,EX,Ann (b@x)\nBob,,,/o=Lab/cn=bob@old,EX,Bob";
    let expected = [
        "FN:Ann | N:;;;; | EMAIL:a@x | EMAIL:b@x",
        "FN:Bob | N:;;;; | NOTE:E-mail 2 Address: /o=Lab/cn=bob@old",
    ];
    assert_eq!(cards(file)[1..], expected);
    let entries = read(file.as_bytes(), ReadOptions::default()).unwrap().entries;
    assert!(entries[0].remarks.is_empty() && entries[1].remarks[0].text.contains("Exchange"));
}

#[test]
fn labels_groups_and_numbers_are_kept() {
    for (file, card) in [
        (
            "First Name,Labels,Phone 1 - Label,Phone 1 - Value,Phone 2 - Label,Phone 2 - Value,Relation 1 - Label,\
             Relation 1 - Value\nAnn,\"* myContacts ::: * starred ::: Lab, old\",* Mobile,1 ::: 2,Travail,3,Spouse,Bo",
            "TEL;TYPE=CELL,PREF:1 | TEL;TYPE=CELL:2 | TEL;TYPE=WORK:3 | NOTE:Spouse: Bo | CATEGORIES:starred,Lab\\, old",
        ),
        (
            "First Name,Phone 1 - Type,Phone 1 - Value,Phone 2 - Type,Phone 2 - Value\nAnn,Boat,1 ::: 2,Hut,",
            "item1.TEL:1 | item1.X-ABLABEL:Boat | item2.TEL:2 | item2.X-ABLABEL:Boat | NOTE:Phone 2 - Type: Hut",
        ),
        (
            "First Name,Assistant's Phone,Categories,Schools\nAnn,1,myContacts;Lab,ETH",
            "item1.TEL:1 | item1.X-ABLABEL:Assistant's Phone | NOTE:Schools: ETH | CATEGORIES:Lab",
        ),
    ] {
        assert_eq!(cards(file)[1], format!("FN:Ann | N:;Ann;;; | {card}"));
    }
}

#[test]
fn other_birthdays_or_the_language_give_the_order_of_day_and_month() {
    for (heading, birthday, others, expected) in [
        ("Birthday", "3/4/1970", "12/25/1980", "BDAY:1970-03-04"),
        ("Birthday", "3/4/1970", "25/12/1980", "BDAY:1970-04-03"),
        (
            "Birthday",
            "3/4/1970",
            "25/12/1980\nCy,12/25/1980",
            "NOTE:Birthday: 3/4/1970",
        ),
        ("Birthday", "3/4/1970", "1980-12-25", "NOTE:Birthday: 3/4/1970"),
        ("Verjaardag", "3-4-1970", "", "BDAY:1970-04-03"),
        ("Cumpleaños", "3/4/1970", "12/25/1980", "BDAY:1970-03-04"),
        ("Anniversaire", "1er août 1970", "", "BDAY:1970-08-01"),
    ] {
        let file = format!("Name,{heading}\nAnn,{birthday}\nBo,{others}");
        assert_eq!(cards(&file)[1], format!("FN:Ann | N:;;;; | {expected}"), "{file}");
    }
}
