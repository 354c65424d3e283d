//! What some page tests run besides the reference cluster: a backend with Spring MVC, and the web servers for which `docs`
//! contains samples. Also what tests and measures `vcube-web` and `failover-client`.

use std::path::Path;

use super::are_on_path;
use super::debian::DebianPackages;

/// Java and the libraries of the backend in `tests/spring`.
pub const SPRING: DebianPackages = DebianPackages {
    what: "Java with Spring MVC, Jackson and Tomcat",
    names: &["default-jdk-headless", "libspring-web-servlet-java", "libjackson2-databind-java", "libtomcat9-java"],
    megabytes: 130,
    elsewhere: "the suite runs on Debian and its derivatives only, because it uses the libraries in /usr/share/java",
    is_installed: has_spring,
};

pub const PROXIES: DebianPackages = DebianPackages {
    what: "nginx, Caddy and OpenSSL",
    names: &["nginx-light", "caddy", "openssl"],
    megabytes: 15,
    elsewhere: "nginx, caddy and openssl on PATH",
    is_installed: || are_on_path(&["nginx", "caddy", "openssl"]),
};

pub const PROMETHEUS: DebianPackages = DebianPackages {
    what: "Prometheus and Alertmanager",
    names: &["prometheus", "prometheus-alertmanager"],
    megabytes: 50,
    elsewhere: "prometheus, promtool and prometheus-alertmanager on PATH",
    is_installed: || are_on_path(&["prometheus", "promtool", "prometheus-alertmanager"]),
};

pub const ETCD: DebianPackages = DebianPackages {
    what: "etcd",
    names: &["etcd-server"],
    megabytes: 10,
    elsewhere: "etcd 3.4 or 3.5 on PATH",
    is_installed: || are_on_path(&["etcd"]),
};

/// The programs that put load on a web server.
pub const LOAD_TOOLS: DebianPackages = DebianPackages {
    what: "wrk and h2load",
    names: &["wrk", "nghttp2-client", "util-linux"],
    megabytes: 2,
    elsewhere: "Linux with wrk, h2load and taskset on PATH",
    is_installed: || are_on_path(&["wrk", "h2load", "taskset"]),
};

fn has_spring() -> bool {
    // One library of each package.
    let jars = ["spring3-web.servlet.jar", "jackson-databind.jar", "tomcat9-catalina.jar"];
    are_on_path(&["javac"]) && jars.iter().all(|jar| Path::new("/usr/share/java").join(jar).is_file())
}
