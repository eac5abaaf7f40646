//! Tests of the module `mail_files::fuzzing`.

use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};

const SEEDS: [&str; 8] = [
    "# a\nowner lrwa\n\"-group=a \\\"b\" lr :admin, x\n",
    "* anyone lr\n\"shared/?nn/*b\" -user=bob w:read\n",
    "From a Mon Jan  5 10:00:00 2015 +0100\nX-IMAPbase: 7 0000000009\nX-UID: 3\nContent-Length: 8\n\n>From x\n\n\
     From b Tue Jan  6 10:00 PST 2015\nX-Keywords: a\n b\nX-UID: 4294967295\nStatus: RO\n\ntext\n",
    "From \r\nX-Mozilla-Status: 1001\r\nDate: 5 Jan 2015 10:00 +0100\r\n\r\na\r\nFrom - \r\nX-Mozilla-Status: 0008\r\n\r\n",
    "From 1@xxx Mon Jan 05 10:00:00 +0000 2015\nX-Gmail-Labels: =?UTF-8?Q?=C3=A4,\"b,c\"?= =?UTF-8?B?w6Q=?=,Sent\n\na\n",
    "*mbx*\r\n0000000700000009\r\nwork\r\n                                  5-Jan-2015 10:00:00 +0100,3;000000010001-00000002\r\n\
     abc 6-Jan-2015 10:00:00 +0100,2;000000000000-00000000\r\n\r\n",
    "V7\r\nL9\r\nKa b\r\n\x0c:2:20150105100000+0100:3:1:0:1f:0:\r\n\x0c:2:3:1:1:\r\n\x0c:msg:2:20150105100000+0100:3:\r\nabc",
    "3 V7 N9\n2 Pabc :1.x,S=3\n\n0 work\n1.x:0 1\n1.x 3 2:7\n",
];

/// Dovecot's LZ4, gzip and zstd, as Dovecot wrote them.
const COMPRESSED_SEEDS: [&[u8]; 3] = [
    b"Dovecot-LZ4\x0d\x2a\x9b\xc5\0\x01\0\0\0\0\0\x14\xf0\x03Subject: hi\n\ntext\n",
    b"\x1f\x8b\x08\0\0\0\0\0\0\x03\x0b\x2e\x4d\xca\x4a\x4d\x2e\xb1\x52\xc8\xc8\xe4\xe2\x2a\x49\xad\x28\xe1\x02\0\x90\xb8\xd0\xd7\x12\0\0\0",
    b"\x28\xb5\x2f\xfd\0\x58\x90\0\0Subject: hi\n\ntext\n\x01\0\0",
];

#[test]
fn mutated_files_are_read_without_a_panic() {
    let mut random = StdRng::seed_from_u64(45);
    let seeds = SEEDS.map(str::as_bytes).into_iter().chain(COMPRESSED_SEEDS);
    for seed in seeds.cycle().take(4_500) {
        let mut input = seed.to_vec();
        for _ in 0..random.random_range(0..4) {
            let start = random.random_range(0..=input.len());
            let end = input.len().min(start + random.random_range(0..4));
            let other = SEEDS[random.random_range(0..SEEDS.len())].as_bytes();
            let other = &other[random.random_range(0..other.len())..];
            let insert = match random.random_range(0..3) {
                0 => vec![random.random()],
                1 => other[..other.len().min(random.random_range(0..60))].to_vec(),
                _ => Vec::new(),
            };
            input.splice(start..end, insert);
        }
        mail_files::fuzzing::read_as_every_format(&input);
    }
}
