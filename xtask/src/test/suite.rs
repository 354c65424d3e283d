//! The suites, and the page tests that belong to each.

use clap::ValueEnum;

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Suite {
    /// The failover core in virtual time, the driver, the stores, and xtask itself.
    Native,
    /// Real nodes: elections, faults, persistence.
    Cluster,
    /// The application's code in Chromium: fetch, timers, components.
    Browser,
    /// The page tests of the short run: at least one for every page and every kind of fault.
    Journeys,
    /// The whole application in Chromium with real nodes, including the journeys.
    Page,
    /// The core page tests in Firefox.
    Firefox,
    /// The core page tests in WebKitGTK.
    Webkit,
    /// The page with nodes that run Spring MVC.
    Spring,
    /// The page behind nginx and Caddy with the samples in `docs`.
    Proxies,
    /// `cargo xtask demo`, including a crash of the server for the page. Runs only on request, or with `--long`.
    Demo,
    /// The release build as loaded by a browser: pages in chunks, and a site that the browser stores.
    Release,
}

/// Every suite, in the order in which they start. Many short tests come after a few long ones, so that all end together.
pub const ALL: [Suite; 11] = [
    Suite::Demo,
    Suite::Native,
    Suite::Browser,
    Suite::Cluster,
    Suite::Release,
    Suite::Proxies,
    Suite::Spring,
    Suite::Firefox,
    Suite::Webkit,
    Suite::Journeys,
    Suite::Page,
];

/// The page tests that need a build in chunks with a service worker, by the beginnings of their names.
pub const OF_RELEASES: [&str; 4] = [
    "deployment::chunks::",
    "deployment::gateways::",
    "deployment::offline::",
    "booking::tickets::a_ticket_opens_at_the_door",
];
/// The page tests that need other servers, by the beginnings of their names, and their suites.
pub const OF_SERVERS: [(&str, Suite); 2] =
    [("backends::spring::", Suite::Spring), ("deployment::proxies::", Suite::Proxies)];
/// The tests that run alone, by the beginnings of their names: those with a thousand nodes, with constant load or with
/// several threads, and those in which a busy machine would hide which node is slow, or make a promised time look missed.
pub const ALONE: [&str; 10] = [
    "courses::the_monitor_is_true_in_",
    "openapi::performance_tests_generated",
    "research::observer::",
    "failover::scale::",
    "failover::endurance::",
    "deployment::changing_list::all_machines",
    "operator::incidents::a_node_that_hangs",
    "operator::cluster_page::a_split_is_named",
    "failover::a_home_that_is_far_slower",
    "deployment::gateways::a_seat_is_booked_within",
];

impl Suite {
    pub fn name(self) -> &'static str {
        match self {
            Self::Native => "native",
            Self::Cluster => "cluster",
            Self::Browser => "browser",
            Self::Journeys => "journeys",
            Self::Page => "page",
            Self::Firefox => "firefox",
            Self::Webkit => "webkit",
            Self::Spring => "spring",
            Self::Proxies => "proxies",
            Self::Demo => "demo",
            Self::Release => "release",
        }
    }

    /// Returns whether the suite belongs to the short run.
    pub fn is_short(self) -> bool {
        matches!(self, Self::Native | Self::Cluster | Self::Journeys)
    }

    /// Returns whether the suite runs page tests in a browser other than Chromium.
    pub fn is_other_browser(self) -> bool {
        matches!(self, Self::Firefox | Self::Webkit)
    }

    /// Returns whether the suite needs servers other than the reference cluster.
    pub fn is_of_servers(self) -> bool {
        OF_SERVERS.iter().any(|(_, suite)| *suite == self)
    }

    /// Returns whether the suite consists of tests of the whole page.
    pub fn is_of_pages(self) -> bool {
        self.is_other_browser() || self.is_of_servers() || matches!(self, Self::Journeys | Self::Page | Self::Release)
    }

    /// Returns whether the suite has time limits that it may miss beside a compiler.
    pub fn needs_quiet(self) -> bool {
        self == Self::Cluster || self.is_of_pages()
    }
}
