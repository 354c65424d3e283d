//! The expected journal hash of every scenario after one minute, with the scenario's default parameters. Shared by the
//! native test and the browser tests of the page. Changes to the rules change these numbers; the platform must not.

use lab::Scenario;

pub const AFTER_MS: u32 = 60_000;

pub const EXPECTED: [(Scenario, u64); 13] = [
    (Scenario::Free, 0xce869ba9522d2730),
    (Scenario::LateBlame, 0x94e91fad5076af3e),
    (Scenario::StalledBody, 0x0588197f13f1c61d),
    (Scenario::ChecksInCalls, 0x365b7deb7e9bc085),
    (Scenario::Stragglers, 0x65fc49c8709c4859),
    (Scenario::NoReturn, 0x6febdca1110579f1),
    (Scenario::DoubledWrites, 0xdfb2f76da0743a9a),
    (Scenario::NotTheLeader, 0xc3c8c680775494cd),
    (Scenario::TwoTruths, 0x2cea47522d585fb9),
    (Scenario::Herd, 0x48ed86276e7c511c),
    (Scenario::GivenUp, 0x7879423603d223c9),
    (Scenario::Outage, 0xafc240a70d4fd3f1),
    (Scenario::Sleep, 0xdc11c12f6b888fac),
];
