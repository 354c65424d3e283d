//! The route table. For every page of the application it defines the path, the roles that may open it, the role whose
//! start page it is, its name and place in the menu, and older paths that redirect to it.

use crate::api_service::address::path_segment;
use crate::api_service::endpoints::auth::UserRole::{self, Admin, Provider, Researcher, User};
use crate::config::topology;
use crate::i18n::common::CommonText;

/// A page of the application.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AppRoute {
    Login,
    Admin,
    /// The incidents, and the event log.
    Incidents,
    /// One node. Its index in the list follows the path.
    Node,
    /// The cluster view: which node reaches which.
    Cluster,
    /// The reservations of all providers.
    Bookings,
    Provider,
    User,
    /// What the user has booked.
    Trips,
    Live,
    Performance,
    Research,
    Settings,
    Guide,
    /// The lab: the failover core in a simulated cluster, in which any visitor can cause faults.
    Lab,
    /// The search of [`AppRoute::User`], for those who have no account.
    Departures,
    /// Every shared component in all its states, for developers.
    #[cfg(feature = "gallery")]
    Gallery,
}

/// The place of a page in the menu.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Menu {
    /// An entry of its own.
    Entry,
    /// The page belongs to the entry of another one.
    Within(AppRoute),
    /// The menu does not contain the page.
    None,
}

/// The definition of a route.
#[derive(Clone, Copy)]
pub struct RouteDef {
    pub route: AppRoute,
    /// The path in the syntax of `leptos_router`, where `:index` is a parameter.
    pub path: &'static str,
    /// The roles that may open the page; empty for everybody.
    pub roles: &'static [UserRole],
    /// The role whose start page this is.
    pub home_of: Option<UserRole>,
    /// The name of the page.
    pub words: fn(&CommonText) -> &'static str,
    pub menu: Menu,
    /// Former paths, which redirect to this page.
    pub old_paths: &'static [&'static str],
}

const EVERY_ROLE: &[UserRole] = &[Admin, Provider, User, Researcher];

/// Paths that redirect to the start page of the user's role.
pub const TO_HOME: [&str; 2] = ["/", "/dashboard"];

/// All routes, in the order of [`AppRoute`] and of the menu.
pub const ROUTES: &[RouteDef] = &[
    page(AppRoute::Login, "/login", &[], |text| text.to_login).in_menu(Menu::None),
    page(AppRoute::Admin, "/admin", &[Admin], |text| text.nav_admin).home_of(Admin).formerly(&["/admin-dashboard"]),
    page(AppRoute::Incidents, "/admin/incidents", &[Admin], |text| text.nav_incidents)
        .in_menu(Menu::Within(AppRoute::Admin)),
    page(AppRoute::Node, "/nodes/:index", &[Admin], |text| text.nav_admin).in_menu(Menu::Within(AppRoute::Admin)),
    page(AppRoute::Cluster, "/cluster", &[Admin, Researcher], |text| text.nav_cluster),
    page(AppRoute::Bookings, "/bookings", &[Admin], |text| text.nav_bookings),
    page(AppRoute::Provider, "/provider", &[Provider], |text| text.nav_provider)
        .home_of(Provider)
        .formerly(&["/provider-dashboard"]),
    page(AppRoute::User, "/user", &[User], |text| text.nav_user).home_of(User).formerly(&["/user-dashboard"]),
    page(AppRoute::Trips, "/trips", &[User], |text| text.nav_trips),
    page(AppRoute::Live, "/live", EVERY_ROLE, |text| text.nav_live).formerly(&["/demonstration"]),
    page(AppRoute::Performance, "/performance", &[Admin, Researcher], |text| text.nav_performance)
        .in_menu(Menu::Within(AppRoute::Live))
        .formerly(&["/performance-lab"]),
    page(AppRoute::Research, "/research", &[Admin, Researcher], |text| text.nav_research)
        .in_menu(Menu::Within(AppRoute::Live))
        .home_of(Researcher)
        .formerly(&["/research-dashboard", "/research-classic"]),
    page(AppRoute::Settings, "/settings", EVERY_ROLE, |text| text.nav_settings),
    page(AppRoute::Guide, "/guide", &[], |text| text.nav_guide).in_menu(Menu::None),
    page(AppRoute::Lab, "/lab", &[], |text| text.nav_lab).in_menu(Menu::None),
    page(AppRoute::Departures, "/departures", &[], |text| text.nav_user).in_menu(Menu::None),
    #[cfg(feature = "gallery")]
    page(AppRoute::Gallery, "/gallery", &[], |_| "Gallery").in_menu(Menu::None),
];

/// Defines a page with an entry of its own in the menu.
const fn page(route: AppRoute, path: &'static str, roles: &'static [UserRole], words: Words) -> RouteDef {
    RouteDef { route, path, roles, home_of: None, words, menu: Menu::Entry, old_paths: &[] }
}

type Words = fn(&CommonText) -> &'static str;

impl RouteDef {
    const fn in_menu(self, menu: Menu) -> Self {
        Self { menu, ..self }
    }

    const fn home_of(self, role: UserRole) -> Self {
        Self { home_of: Some(role), ..self }
    }

    const fn formerly(self, old_paths: &'static [&'static str]) -> Self {
        Self { old_paths, ..self }
    }
}

impl AppRoute {
    const fn definition(self) -> &'static RouteDef {
        &ROUTES[self as usize]
    }

    /// Returns the path without its parameters.
    pub fn path(self) -> &'static str {
        let path = self.definition().path;
        path.split_once("/:").map_or(path, |(path, _)| path)
    }

    /// Returns the roles that may open the page; empty for everybody.
    pub const fn roles(self) -> &'static [UserRole] {
        self.definition().roles
    }

    /// Returns whether users with this role may open the page.
    pub fn is_open_to(self, role: UserRole) -> bool {
        self.roles().is_empty() || self.roles().contains(&role)
    }

    /// Returns the page in whose menu entry this one is.
    pub const fn entry(self) -> Self {
        match self.definition().menu {
            Menu::Within(entry) => entry,
            Menu::Entry | Menu::None => self,
        }
    }

    /// Returns the pages of one menu entry that a role may open, which are tabs of one frame: live figures, tests and
    /// results. `None` for an entry with a single page.
    pub fn tabs_for(self, role: UserRole) -> Option<Vec<Self>> {
        let entry = self.entry();
        let tabs: Vec<Self> = pages_of(role).filter(|page| page.entry() == entry).collect();
        (entry == Self::Live && tabs.len() > 1).then_some(tabs)
    }

    /// Returns the name of the page.
    pub const fn words(self) -> fn(&CommonText) -> &'static str {
        self.definition().words
    }
}

/// Returns the page at an address of this application, ignoring redirects.
pub fn route_at(address: &str) -> Option<AppRoute> {
    let path = address.split(['?', '#']).next().unwrap_or_default();
    let is_at = |def: &&RouteDef| match def.path.split_once("/:") {
        Some((before, _)) => path.strip_prefix(before).is_some_and(|rest| rest.len() > 1 && rest.starts_with('/')),
        None => path == def.path,
    };
    ROUTES.iter().find(is_at).map(|def| def.route)
}

/// Returns the address of the login that leads back to `here` afterwards.
pub(crate) fn login_from(here: &str) -> String {
    format!("{}?next={}", AppRoute::Login.path(), js_sys::encode_uri_component(here))
}

/// Returns the start page of a role, or the login page without a role.
pub fn home_of(role: Option<UserRole>) -> AppRoute {
    let home = ROUTES.iter().find(|def| role.is_some() && def.home_of == role);
    home.map_or(AppRoute::Login, |def| def.route)
}

/// Returns the pages that a role may open and that are not open to everybody.
pub fn pages_of(role: UserRole) -> impl Iterator<Item = AppRoute> {
    ROUTES.iter().filter(move |def| def.roles.contains(&role)).map(|def| def.route)
}

/// The menu of a role. Each page stands for all that belong to it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MenuOf {
    /// What the role comes for.
    pub main: Vec<AppRoute>,
    /// What it needs rarely, which is in the menu of the account.
    pub rare: Vec<AppRoute>,
}

/// Returns whether users with this role use the service rather than run or study it. They see nothing of the cluster.
pub(crate) const fn is_customer(role: UserRole) -> bool {
    matches!(role, User | Provider)
}

/// Returns the menu of a role. Travellers and providers come for the pages that only they have, and not for measurements.
pub fn menu_of(role: UserRole) -> MenuOf {
    let operates = !is_customer(role);
    let entries = ROUTES.iter().filter(|def| def.menu == Menu::Entry && def.roles.contains(&role));
    let entries = entries.filter(|def| operates || def.route != AppRoute::Live);
    let (main, rare): (Vec<&RouteDef>, Vec<&RouteDef>) = entries.partition(|def| operates || def.roles.len() == 1);
    let routes = |entries: Vec<&RouteDef>| entries.into_iter().map(|def| def.route).collect();
    MenuOf { main: routes(main), rare: routes(rare) }
}

/// Returns the address to open after a login: `next` if it is a page of this application that the role may open,
/// otherwise the start page of the role.
pub fn after_login(next: Option<&str>, role: UserRole) -> String {
    next.and_then(within_this_site)
        .filter(|address| !address.starts_with(AppRoute::Login.path()))
        .filter(|address| route_at(address).is_none_or(|route| route.is_open_to(role)))
        .unwrap_or_else(|| home_of(Some(role)).path().to_owned())
}

/// Returns path, query and fragment of an address on this site. The address is resolved like in a browser, because
/// what looks like a path may lead to another site: `//other.example`, `/\other.example`, or a tab between two
/// slashes.
fn within_this_site(address: &str) -> Option<String> {
    // An empty address would refer to the present page.
    if address.is_empty() {
        return None;
    }
    let (origin, address) = resolved(address)?;
    // `/.//other.example` is a path of this site, and would be another site once the router resolves it again. A `blob:`
    // address has the origin of this site and another address in place of a path.
    (origin == own_origin()? && address.starts_with('/') && !address.starts_with("//")).then_some(address)
}

#[cfg(not(all(test, not(target_arch = "wasm32"))))]
fn own_origin() -> Option<String> {
    web_sys::window()?.location().origin().ok()
}

/// Returns the origin of an address, and the remainder.
#[cfg(not(all(test, not(target_arch = "wasm32"))))]
fn resolved(address: &str) -> Option<(String, String)> {
    let url = web_sys::Url::new_with_base(address, &own_origin()?).ok()?;
    Some((url.origin(), format!("{}{}{}", url.pathname(), url.search(), url.hash())))
}

#[cfg(all(test, not(target_arch = "wasm32")))]
fn own_origin() -> Option<String> {
    Some("http://localhost:5173".to_owned())
}

/// Resolves an address by the same standard as the browser's `URL`, for native tests.
#[cfg(all(test, not(target_arch = "wasm32")))]
fn resolved(address: &str) -> Option<(String, String)> {
    let url = url::Url::parse(&own_origin()?).ok()?.join(address).ok()?;
    Some((url.origin().ascii_serialization(), url[url::Position::BeforePath..].to_owned()))
}

/// The parameter of a node's page that names its machine.
pub(crate) const NODE_KEY: &str = "key";

/// Returns the address of the page of the node at `index`, whose id is `url`. Where the machine has a key of its own, the
/// address leads to it after a change of the list too.
pub(crate) fn node_page(index: usize, url: &str) -> String {
    let path = format!("{}/{index}", AppRoute::Node.path());
    let key = topology::key_of(url);
    if key == topology::address_of(url) { path } else { format!("{path}?{NODE_KEY}={}", path_segment(&key)) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn after_a_login_a_person_is_back_where_the_session_ended() {
        assert_eq!(after_login(Some("/user?vehicle=3&seat=12"), UserRole::User), "/user?vehicle=3&seat=12");
        assert_eq!(after_login(None, UserRole::Admin), "/admin");
        assert_eq!(after_login(Some("/login"), UserRole::User), "/user");
        assert_eq!(after_login(Some("/provider?edit=7"), UserRole::User), "/user", "the session was another user's");
        assert_eq!(after_login(Some("/user?vehicle=a%26b#seats"), UserRole::User), "/user?vehicle=a%26b#seats");
    }

    #[test]
    fn a_way_back_never_leads_to_another_site() {
        let blob = "blob:http://localhost:5173//evil.example/";
        for next in ["https://evil.example", "//evil.example", "/\\evil.example", "javascript:alert(1)", "", blob] {
            assert_eq!(after_login(Some(next), UserRole::User), "/user", "{next}");
        }
    }

    #[test]
    fn a_way_back_with_what_a_browser_leaves_out_of_an_address_never_leads_to_another_site() {
        for next in ["/\t/evil.example", "/\n/evil.example", "/\r/evil.example", " //evil.example", "\\\\evil.example"]
        {
            assert_eq!(after_login(Some(next), UserRole::User), "/user", "{next:?}");
        }
    }

    #[test]
    fn a_way_back_whose_path_would_be_another_site_by_itself_leads_nowhere() {
        for next in
            ["/.//evil.example", "/user/..//evil.example", "http://localhost:5173//evil.example", ".//evil.example"]
        {
            assert_eq!(after_login(Some(next), UserRole::User), "/user", "{next:?}");
        }
        assert_eq!(after_login(Some("/user?from=//a"), UserRole::User), "/user?from=//a");
    }

    #[test]
    fn the_first_page_of_a_role_is_open_to_it() {
        for role in [UserRole::Admin, UserRole::Provider, UserRole::User, UserRole::Researcher] {
            assert!(home_of(Some(role)).roles().contains(&role), "{role:?}");
        }
        assert_eq!(home_of(None), AppRoute::Login);
    }

    #[test]
    fn the_page_of_an_address_is_known_whatever_its_query_is() {
        assert_eq!(route_at("/user?vehicle=3&seat=12"), Some(AppRoute::User));
        assert_eq!(route_at("/nodes/2#journal"), Some(AppRoute::Node));
        assert_eq!(["/nodes", "/nodes/", "/users", "", "https://x/user"].map(route_at), [None; 5]);
    }

    #[test]
    fn the_menu_has_what_a_role_comes_for_and_the_rest_is_in_that_of_the_account() {
        use AppRoute::{Bookings, Cluster, Live, Performance, Provider, Research, Settings, Trips, User};
        let menu = |role| {
            let MenuOf { main, rare } = menu_of(role);
            (main, rare)
        };
        assert_eq!(menu(UserRole::Admin), (vec![AppRoute::Admin, Cluster, Bookings, Live, Settings], vec![]));
        assert_eq!(menu(UserRole::Researcher), (vec![Cluster, Live, Settings], vec![]));
        assert_eq!(menu(UserRole::User), (vec![User, Trips], vec![Settings]));
        assert_eq!(menu(UserRole::Provider), (vec![Provider], vec![Settings]));
        assert_eq!(Research.tabs_for(UserRole::Admin), Some(vec![Live, Performance, Research]));
        assert_eq!((Live.tabs_for(UserRole::User), AppRoute::Node.tabs_for(UserRole::Admin)), (None, None));
    }

    #[test]
    fn every_page_is_in_the_list_at_its_own_place_and_no_address_leads_to_two() {
        let mut addresses = TO_HOME.to_vec();
        for (place, def) in ROUTES.iter().enumerate() {
            assert_eq!(def.route as usize, place, "{:?}", def.route);
            addresses.push(def.path);
            addresses.extend(def.old_paths);
        }
        let count = addresses.len();
        addresses.sort_unstable();
        addresses.dedup();
        assert_eq!(addresses.len(), count);
    }

    #[test]
    fn each_role_begins_on_its_own_page_and_may_open_only_those_of_its_work() {
        for (role, home, pages) in [
            (
                Admin,
                "/admin",
                "/admin /admin/incidents /nodes /cluster /bookings /live /performance /research /settings",
            ),
            (Researcher, "/research", "/cluster /live /performance /research /settings"),
            (Provider, "/provider", "/provider /live /settings"),
            (User, "/user", "/user /trips /live /settings"),
        ] {
            assert_eq!(home_of(Some(role)).path(), home);
            assert_eq!(pages_of(role).map(AppRoute::path).collect::<Vec<_>>().join(" "), pages);
        }
    }

    #[test]
    fn a_login_leads_back_to_a_page_that_is_open_to_everybody_or_unknown() {
        for next in ["/guide#seats", "/departures?vehicle=3", "/user-dashboard"] {
            assert_eq!(after_login(Some(next), User), next);
        }
    }

    #[test]
    fn the_incidents_and_a_node_belong_to_the_overview() {
        assert_eq!([AppRoute::Incidents, AppRoute::Node, AppRoute::Admin].map(AppRoute::entry), [AppRoute::Admin; 3]);
    }

    #[test]
    fn the_page_of_a_node_without_a_key_is_at_its_place_in_the_list() {
        assert_eq!(node_page(2, "http://c"), "/nodes/2");
        assert_eq!(route_at("/nodes2"), None);
    }
}
