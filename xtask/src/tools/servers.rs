//! What some page tests run besides the reference cluster: a backend with Spring MVC, and the web servers for which `docs`
//! contains samples. Also what tests and measures `vcube-web` and `failover-client`.

use std::path::Path;

use super::debian::DebianPackages;
use super::on_path;
use crate::failure::Failure;

const SPRING_PACKAGES: DebianPackages = DebianPackages {
    what: "Java with Spring MVC, Jackson and Tomcat",
    names: &["default-jdk-headless", "libspring-web-servlet-java", "libjackson2-databind-java", "libtomcat9-java"],
    megabytes: 130,
    elsewhere: "the suite runs on Debian and its derivatives only, because it uses the libraries in /usr/share/java",
};

/// One library of each package.
const JARS: [&str; 3] = ["spring3-web.servlet", "jackson-databind", "tomcat9-catalina"];

const PROXIES: [&str; 3] = ["nginx", "caddy", "openssl"];

const PROXY_PACKAGES: DebianPackages = DebianPackages {
    what: "nginx, Caddy and OpenSSL",
    names: &["nginx-light", "caddy", "openssl"],
    megabytes: 15,
    elsewhere: "nginx, caddy and openssl on PATH",
};

const PROMETHEUS: [&str; 3] = ["prometheus", "promtool", "prometheus-alertmanager"];

const PROMETHEUS_PACKAGES: DebianPackages = DebianPackages {
    what: "Prometheus and Alertmanager",
    names: &["prometheus", "prometheus-alertmanager"],
    megabytes: 50,
    elsewhere: "prometheus, promtool and prometheus-alertmanager on PATH",
};

const ETCD_PACKAGES: DebianPackages =
    DebianPackages { what: "etcd", names: &["etcd-server"], megabytes: 10, elsewhere: "etcd 3.4 or 3.5 on PATH" };

const LOAD_TOOLS: [&str; 3] = ["wrk", "h2load", "taskset"];

const LOAD_PACKAGES: DebianPackages = DebianPackages {
    what: "wrk and h2load",
    names: &["wrk", "nghttp2-client", "util-linux"],
    megabytes: 2,
    elsewhere: "Linux with wrk, h2load and taskset on PATH",
};

/// Finds Prometheus and Alertmanager, or installs them.
///
/// # Errors
/// Returns an error when they are missing and this is not Debian or not root.
pub fn ensure_prometheus() -> Result<(), Failure> {
    PROMETHEUS_PACKAGES.ensure(|| PROMETHEUS.iter().all(|name| on_path(name).is_some()))
}

/// Finds etcd, or installs it.
///
/// # Errors
/// Returns an error when it is missing and this is not Debian or not root.
pub fn ensure_etcd() -> Result<(), Failure> {
    ETCD_PACKAGES.ensure(|| on_path("etcd").is_some())
}

/// Finds the programs that put load on a web server, or installs them.
///
/// # Errors
/// Returns an error when they are missing and this is not Debian or not root.
pub fn ensure_load_tools() -> Result<(), Failure> {
    LOAD_PACKAGES.ensure(|| LOAD_TOOLS.iter().all(|name| on_path(name).is_some()))
}

/// Finds Java and the libraries of the backend in `tests/spring`, or installs them.
///
/// # Errors
/// Returns an error when they are missing and this is not Debian or not root.
pub fn ensure_spring() -> Result<(), Failure> {
    let has_jar = |name: &&str| Path::new("/usr/share/java").join(format!("{name}.jar")).is_file();
    SPRING_PACKAGES.ensure(|| on_path("javac").is_some() && JARS.iter().all(has_jar))
}

/// Finds the web servers, or installs them.
///
/// # Errors
/// Returns an error when they are missing and this is not Debian or not root.
pub fn ensure_proxies() -> Result<(), Failure> {
    PROXY_PACKAGES.ensure(|| PROXIES.iter().all(|name| on_path(name).is_some()))
}
