//! The browsers in which a page test can run, and how each is started and configured.

use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::process::Command;

use serde_json::{Value, json};

use crate::support::browser::Look;

/// Overrides Firefox's minimum window width of 450 px, because tests need narrower windows.
const NARROW_WINDOW: &str = ":root { min-width: 0 !important; }";

/// Shrinks the toolbar of WebKitGTK's browser, which determines the minimum width of its window.
const NARROW_TOOLBAR: &str =
    "headerbar *, toolbar *, entry, button, label, tab { min-width: 0; margin: 0; padding: 0; font-size: 1px; }";

/// Drawing and networking run in the browser's own process, which saves a sixth of a test's processor time. Each tab keeps its
/// own process.
const FEWER_PROCESSES: [&str; 3] =
    ["--in-process-gpu", "--disable-software-rasterizer", "--enable-features=NetworkServiceInProcess2"];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Engine {
    Chromium,
    Firefox,
    WebKit,
}

impl Engine {
    /// Returns the engine selected by `cargo xtask test`.
    pub fn chosen() -> Self {
        match std::env::var("VCUBE_ENGINE").as_deref() {
            Err(_) | Ok("chromium") => Self::Chromium,
            Ok("firefox") => Self::Firefox,
            Ok("webkit") => Self::WebKit,
            Ok(other) => panic!("VCUBE_ENGINE is {other:?}: chromium, firefox and webkit are known"),
        }
    }

    /// Returns the command that starts the WebDriver server on `port`. The browser stores its data in `profile`.
    pub fn driver(self, port: u16, profile: &Path) -> Command {
        match self {
            Self::Chromium => {
                let driver = std::env::var("CHROMEDRIVER").unwrap_or_else(|_| "chromedriver".to_owned());
                let mut command = Command::new(driver);
                command.arg(format!("--port={port}"));
                command
            }
            Self::Firefox => {
                let mut command = Command::new("geckodriver");
                // By default, every browser uses port 9222 for WebDriver BiDi.
                command.args(["--port", &port.to_string(), "--websocket-port", "0"]);
                command
            }
            Self::WebKit => {
                let config = profile.join("config");
                write(&config.join("gtk-3.0"), "gtk.css", NARROW_TOOLBAR);
                let mut command = Command::new("WebKitWebDriver");
                command.arg(format!("--port={port}"));
                command.env("HOME", profile).env("XDG_CONFIG_HOME", config).env("XDG_DATA_HOME", profile.join("data"));
                // WebKitGTK uses the system's language. Without one, the application uses French, as the tests expect.
                command.env("LC_ALL", "C.UTF-8");
                // Its sandbox cannot be started as root.
                command.env("WEBKIT_DISABLE_SANDBOX_THIS_IS_DANGEROUS", "1");
                command
            }
        }
    }

    /// Returns the WebDriver capabilities to request.
    pub fn capabilities(self, look: Look, profile: &Path) -> serde_json::Map<String, Value> {
        let asked = match self {
            Self::Chromium => chromium(look, profile),
            Self::Firefox => firefox(look, profile),
            Self::WebKit => webkit(look),
        };
        let mut asked = asked.as_object().cloned().unwrap_or_default();
        asked.insert("acceptInsecureCerts".to_owned(), look.any_certificate.into());
        asked
    }
}

fn chromium(look: Look, profile: &Path) -> Value {
    let mut arguments = vec![
        "--headless".to_owned(),
        "--no-sandbox".to_owned(),
        "--disable-gpu".to_owned(),
        "--disable-quic".to_owned(),
        "--no-first-run".to_owned(),
        "--disable-background-networking".to_owned(),
        "--disable-component-update".to_owned(),
        "--disable-sync".to_owned(),
        "--disable-dev-shm-usage".to_owned(),
        format!("--user-data-dir={}", profile.display()),
        format!("--lang={}", look.language),
        // Also for tabs that are opened later.
        format!("--window-size={},{}", look.width, look.height),
        // A browser without a user interface ignores the settings below.
        format!("--accept-lang={}", look.language),
        format!("--blink-settings=defaultFontSize={},preferredColorScheme={}", look.text_px, u8::from(!look.dark)),
    ];
    if let Some(port) = look.internet_port {
        arguments.push("--host-resolver-rules=MAP booking.example 127.0.0.1".to_owned());
        // Otherwise the page would need HTTPS to ask for permissions.
        arguments.push(format!("--unsafely-treat-insecure-origin-as-secure=http://booking.example:{port}"));
    }
    if let Some(key) = look.trusted_key {
        arguments.push(format!("--ignore-certificate-errors-spki-list={key}"));
    }

    let shell = headless_shell(profile).filter(|_| !look.has_interface);
    let mut v8_options = look.v8_options.to_owned();
    if shell.is_some() {
        arguments.extend(FEWER_PROCESSES.map(str::to_owned));
        // A test calls few of the application's functions, and V8 then validates only those.
        v8_options += " --wasm-lazy-validation";
    }
    if !v8_options.is_empty() {
        arguments.push(format!("--js-flags={}", v8_options.trim()));
    }

    let mut options = json!({
        "goog:chromeOptions": {
            "args": arguments,
            "prefs": {
                "intl.accept_languages": look.language,
                "webkit.webprefs.default_font_size": look.text_px,
            },
        },
    });
    if look.saves_passwords {
        options["goog:chromeOptions"]["excludeSwitches"] = json!(["enable-automation"]);
    }
    if let Some(shell) = shell {
        options["goog:chromeOptions"]["binary"] = shell.into();
    }
    options
}

/// Returns a script that starts the Chromium without a user interface, if there is one. By itself it opens no page, which
/// the driver waits for.
fn headless_shell(profile: &Path) -> Option<String> {
    let shell = std::env::var("VCUBE_HEADLESS_SHELL").ok()?;
    write(profile, "shell", &format!("#!/bin/sh\nexec '{shell}' \"$@\" about:blank\n"));
    let script = profile.join("shell");
    std::fs::set_permissions(&script, std::fs::Permissions::from_mode(0o755)).expect("the script can be executed");
    Some(script.display().to_string())
}

fn firefox(look: Look, profile: &Path) -> Value {
    write(&profile.join("chrome"), "userChrome.css", NARROW_WINDOW);
    let mut arguments = vec![json!("--headless"), json!("--profile"), json!(profile)];
    if look.saves_passwords {
        // Only a script of Firefox's own interface can save one.
        arguments.push(json!("--remote-allow-system-access"));
    }
    json!({
        "moz:firefoxOptions": {
            "args": arguments,
            "prefs": {
                "signon.rememberSignons": look.saves_passwords,
                "signon.autofillForms": look.saves_passwords,
                "toolkit.legacyUserProfileCustomizations.stylesheets": true,
                "intl.accept_languages": look.language,
                "layout.css.prefers-color-scheme.content-override": if look.dark { 0 } else { 1 },
                "font.size.variable.x-western": look.text_px,
            },
        },
    })
}

fn webkit(look: Look) -> Value {
    assert_eq!(look.text_px, Look::default().text_px, "MiniBrowser has no option for the size of text");
    let mut arguments = vec!["--automation".to_owned()];
    if look.dark {
        arguments.push("--dark-mode".to_owned());
    }
    json!({ "webkitgtk:browserOptions": { "args": arguments } })
}

fn write(folder: &Path, file: &str, text: &str) {
    std::fs::create_dir_all(folder).expect("a folder in the profile");
    std::fs::write(folder.join(file), text).expect("a file in the profile");
}
