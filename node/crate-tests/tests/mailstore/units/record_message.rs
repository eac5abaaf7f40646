//! Tests of the module `mailstore::record::message`.

use mail_model::{InternalDate, LogIndex, ModSeq, SystemFlags};
use mailstore::record::{HOT_ROW_BYTES_MIN, HotRow, KeywordBits};

fn sample() -> HotRow {
    let mut keywords = KeywordBits::default();
    keywords.insert(3);
    keywords.insert(31);
    HotRow {
        flags: SystemFlags::SEEN | SystemFlags::DRAFT,
        keywords,
        modseq: ModSeq(0x0102),
        created_modseq: ModSeq(0x0101),
        date: InternalDate {
            utc_seconds: -2,
            offset_minutes: -90,
        },
        size: 4_096,
        pop3_size: 4_100,
        body: LogIndex(77),
        has_pop3_identity: true,
        has_downgrade: false,
    }
}

#[test]
fn hot_row_encoding_is_stable() {
    let golden = "0191020100000000000001010000000000\
                  00feffffffffffffffa6ff0010000004100000\
                  4d0000000000000008000080";
    assert_eq!(hex::encode(sample().to_bytes()), golden);
    assert_eq!(HotRow::from_bytes(&sample().to_bytes()), Ok(sample()));
}

#[test]
fn a_hot_row_with_32_keywords_in_use_has_48_bytes() {
    assert_eq!(sample().to_bytes().len(), 48);
}

#[test]
fn malformed_hot_row_is_rejected() {
    let row = sample().to_bytes();
    assert!(HotRow::from_bytes(&row[..HOT_ROW_BYTES_MIN - 1]).is_err());
    assert!(HotRow::from_bytes(&[&row[..], &[0; 125]].concat()).is_err());
    assert!(HotRow::from_bytes(&[&[3], &row[1..]].concat()).is_err());
}

#[test]
fn keyword_bits_have_no_trailing_zero_bytes() {
    let mut bits = KeywordBits::default();
    bits.insert(2);
    bits.insert(900);
    assert_eq!((bits.len(), bits.iter().collect::<Vec<_>>()), (2, vec![2, 900]));
    bits.remove(900);
    bits.remove(5_000);
    assert_eq!(bits, {
        let mut other = KeywordBits::default();
        other.insert(2);
        other
    });
}
