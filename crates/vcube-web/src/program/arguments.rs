//! The options of `vcube-web`, and what they name.

use std::net::SocketAddr;
use std::path::PathBuf;

use clap::Parser;
use clap::builder::RangedU64ValueParser;
use ipnet::IpNet;

use super::{Error, Site};
use crate::configuration::{self, ConfigurationError, Sources};
use crate::tls::{Certificate, advice};
use crate::{Configuration, Files, proxies};

/// Serves the VCube-Raft application and the nodes of its cluster under one origin.
#[derive(Parser)]
#[command(version, after_help = "Example: vcube-web --node http://10.0.0.1:8080 --node http://10.0.0.2:8080")]
pub struct Arguments {
    /// The address of a node, optionally with a name for operators. Repeat it for each node; the first is preferred. With
    /// --gateway, nodes without names need the same order on all gateways.
    #[arg(long = "node", value_name = "[NAME=]URL", required_unless_present = "config")]
    nodes: Vec<String>,
    /// The public address of a gateway. Repeat it for each one, including this one, in the same order on all.
    #[arg(long = "gateway", value_name = "URL", value_parser = configuration::origin)]
    gateways: Vec<String>,
    /// The public address of a gateway that may be added later. Pages that are loaded now are allowed to connect to it, so
    /// that they can use it without a reload once it is a --gateway. It may be repeated.
    #[arg(long = "future-gateway", value_name = "URL", value_parser = configuration::origin)]
    future_gateways: Vec<String>,
    /// A further address at which people open the site, such as a name that all gateways share. It may be repeated.
    #[arg(long = "origin", value_name = "URL", value_parser = configuration::origin)]
    origins: Vec<String>,
    /// A config.json with further settings, and with the nodes unless they are given as options. SIGHUP reads it again.
    #[arg(long, value_name = "FILE")]
    config: Option<PathBuf>,
    /// A file with a secret of 32 characters or more, the same on all gateways. With it, nothing that is published lets a
    /// visitor check a guessed address of a node. SIGHUP reads it again.
    #[arg(long, value_name = "FILE")]
    secret_file: Option<PathBuf>,
    /// The address to listen on. By default only this machine can connect.
    #[arg(long, value_name = "ADDRESS:PORT", default_value = "127.0.0.1:8000")]
    pub listen: SocketAddr,
    /// The certificate for HTTPS, as PEM, followed by those of its issuers. SIGHUP reads it again.
    #[arg(long, value_name = "FILE", requires = "tls_key")]
    tls_cert: Option<PathBuf>,
    /// The private key of the certificate, as PEM.
    #[arg(long, value_name = "FILE", requires = "tls_cert")]
    tls_key: Option<PathBuf>,
    /// The folder of another build of the site, to serve in place of the one in this program.
    #[arg(long, value_name = "FOLDER")]
    site: Option<PathBuf>,
    /// The addresses or networks of proxies in front of this server, whose X-Forwarded-* headers are believed.
    #[arg(long, value_name = "ADDRESS,…", value_delimiter = ',', value_parser = proxies::network)]
    pub trusted_proxies: Vec<IpNet>,
    /// A private address on which to serve /metrics for Prometheus.
    #[arg(long, value_name = "ADDRESS:PORT")]
    pub metrics_listen: Option<SocketAddr>,
    /// The maximum number of connections, to clients and to nodes together. By default 50,000, or as many as the limit of
    /// open files allows.
    #[arg(long, value_name = "N", value_parser = RangedU64ValueParser::<usize>::new().range(4..))]
    pub max_connections: Option<usize>,
    /// The folder in which the record of incidents is kept for 90 days. Without it, the record ends with the process.
    #[arg(long, value_name = "FOLDER", overrides_with = "state")]
    pub state: Option<PathBuf>,
    /// Keeps no record, and does not publish /status.json.
    #[arg(long)]
    pub no_record: bool,
    /// Reads the options, the configuration and the certificate, says what is wrong, and ends with 0 or 1.
    #[arg(long)]
    pub check: bool,
}

impl Arguments {
    pub fn files(&self, embedded: Site) -> Result<Files, Error> {
        match &self.site {
            Some(folder) => Ok(Files::read(folder)?),
            None if embedded.is_empty() => Err("this build contains no site: give its folder with --site".into()),
            None => Ok(Files::embedded(embedded)),
        }
    }

    pub fn configuration(&self) -> Result<Configuration, ConfigurationError> {
        let Self { nodes, gateways, origins, config, secret_file, .. } = self;
        let sources =
            Sources { nodes, gateways, origins, file: config.as_deref(), secret_file: secret_file.as_deref() };
        let mut configuration = Configuration::from_sources(&sources)?;
        configuration.future_gateways.clone_from(&self.future_gateways);

        let has_visitors = !self.listen.ip().is_loopback() || !self.trusted_proxies.is_empty();
        if has_visitors && secret_file.is_none() && configuration.has_unnamed_node() {
            let warning = "A visitor can check a guessed address of a node without a name. Give every gateway the same \
                           --secret-file.";
            configuration.warnings.push(warning.to_owned());
        }

        let has_https = self.tls_cert.is_some()
            || configuration.gateways.iter().chain(origins).any(|origin| origin.starts_with("https:"));
        for gateway in configuration.gateways.iter().filter(|gateway| has_https && gateway.starts_with("http:")) {
            configuration.warnings.push(format!("Browsers do not let a page with HTTPS call the gateway {gateway}."));
        }
        Ok(configuration)
    }

    pub fn certificate(&self) -> Result<Option<Certificate>, Error> {
        let files = self.tls_cert.as_ref().zip(self.tls_key.as_ref());
        let Some((certificate, key)) = files else { return Ok(None) };
        Ok(Some(Certificate::load(certificate, key).map_err(|error| advice::explain(&error, certificate, key))?))
    }

    /// Checks that both ports can be open at once, without opening them.
    pub fn check_ports(&self) -> Result<(), Error> {
        let (public, Some(private)) = (self.listen, self.metrics_listen) else { return Ok(()) };
        let includes =
            |a: SocketAddr, b: SocketAddr| a.ip() == b.ip() || (a.ip().is_unspecified() && a.is_ipv4() == b.is_ipv4());
        if public.port() != 0
            && public.port() == private.port()
            && (includes(public, private) || includes(private, public))
        {
            return Err(format!(
                "--listen {public} and --metrics-listen {private} overlap: give the metrics another port"
            )
            .into());
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parsed(options: &str) -> Arguments {
        Arguments::try_parse_from(format!("vcube-web --node Paris=http://a {options}").split_whitespace()).unwrap()
    }

    #[test]
    fn a_secret_is_asked_for_where_visitors_can_come_and_any_node_lacks_a_name() {
        let cases = [("--node http://b", 0), ("--listen 0.0.0.0:80", 0), ("--listen 0.0.0.0:80 --node http://b", 1)];

        for (options, warnings) in cases {
            assert_eq!(parsed(options).configuration().unwrap().warnings.len(), warnings, "{options}");
        }
    }

    #[test]
    fn a_gateway_without_https_is_warned_about_only_on_a_site_that_has_it() {
        let warnings =
            |options: &str| parsed(&format!("--gateway http://g {options}")).configuration().unwrap().warnings;

        assert_eq!(warnings("--origin http://o"), [""; 0]);
        for options in ["--gateway https://h", "--origin https://o", "--tls-cert c --tls-key k"] {
            assert_eq!(
                warnings(options),
                ["Browsers do not let a page with HTTPS call the gateway http://g."],
                "{options}"
            );
        }
    }

    #[test]
    fn two_ports_overlap_only_with_the_same_number_on_a_common_address() {
        let cases = [
            ("0.0.0.0:80", "127.0.0.1:80", true),
            ("127.0.0.1:80", "0.0.0.0:80", true),
            ("0.0.0.0:80", "127.0.0.1:81", false),
            ("127.0.0.1:80", "127.0.0.2:80", false),
            ("0.0.0.0:80", "[::1]:80", false),
            ("127.0.0.1:0", "127.0.0.1:0", false),
        ];

        for (public, private, overlap) in cases {
            let arguments = parsed(&format!("--listen {public} --metrics-listen {private}"));
            assert_eq!(arguments.check_ports().is_err(), overlap, "{public} and {private}");
        }
    }

    #[test]
    fn the_check_refuses_more_connections_than_there_can_be_open_files() {
        let limit = |wanted: usize| {
            let arguments = parsed(&format!("--max-connections {wanted}"));
            crate::program::max_connections(&arguments, &arguments.configuration().unwrap()).ok()
        };

        assert_eq!([limit(10), limit(usize::MAX)], [Some(10), None]);
    }
}
