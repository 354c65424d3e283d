//! Texts of the frame around every page, and of the shared components.

use super::template::{Counted, Template, t};
use super::texts;
use crate::api_service::endpoints::auth::UserRole;

texts! {
    /// The shared texts.
    pub fn common() -> CommonText {
        export_failed =
            "Le fichier n’a pas été enregistré\u{a0}: le navigateur l’a bloqué. Autorisez les téléchargements pour ce site, puis réessayez.",
            "The file was not saved because the browser blocked it. Allow downloads for this site, then try again.";
        skip_link = "Aller au contenu", "Skip to content";
        main_navigation = "Navigation principale", "Main navigation";
        menu = "Menu", "Menu";
        account = "Compte", "Account";
        nav_admin = "Vue d’ensemble", "Overview";
        nav_incidents = "Incidents", "Incidents";
        nav_bookings = "Réservations", "Bookings";
        /// The menu entry of the live figures, the tests and their results.
        nav_measurements = "Mesures", "Measurements";
        help = "Aide", "Help";
        nav_user = "Réserver", "Book";
        nav_trips = "Mes voyages", "My trips";
        /// Value: the number of entries of a list that are not displayed.
        show_more: Template<1> = t("Afficher plus (encore {0})"), t("Show more ({0} left)");
        nav_provider = "Mes départs", "My departures";
        nav_research = "Recherche", "Research";
        nav_live = "En direct", "Live";
        nav_performance = "Performance", "Performance";
        nav_cluster = "Cluster", "Cluster";
        nav_settings = "Réglages", "Settings";
        nav_guide = "Guide", "Guide";
        nav_lab = "Laboratoire", "Lab";
        /// In the other language, for those who do not understand this one.
        switch_language = "Change language:", "Changer de langue\u{a0}:";
        theme = "Thème", "Theme";
        theme_light = "Clair", "Light";
        theme_dark = "Sombre", "Dark";
        theme_system = "Système", "System";
        /// Values: the name of the user, and the role.
        signed_in_as: Template<2> = t("Connecté en tant que {0} ({1})"), t("Signed in as {0} ({1})");
        role: fn(UserRole) -> &'static str =
            |role| match role {
                UserRole::Admin => "administrateur",
                UserRole::Provider => "prestataire",
                UserRole::User => "utilisateur",
                UserRole::Researcher => "chercheur",
            },
            |role| match role {
                UserRole::Admin => "administrator",
                UserRole::Provider => "provider",
                UserRole::User => "user",
                UserRole::Researcher => "researcher",
            };
        log_out = "Se déconnecter", "Sign out";
        logged_out = "Vous êtes déconnecté.", "You are signed out.";
        session_over =
            "Votre session a expiré. Reconnectez-vous pour revenir là où vous étiez.",
            "Your session has expired. Sign in again to return to where you were.";

        unfinished =
            "Une requête était en cours à la fermeture de la page\u{a0}: elle a peut-être été appliquée, peut-être pas. Vous pouvez la terminer sans risque de l’appliquer deux fois.",
            "A request was in progress when the page was closed: it may or may not have been applied. You can safely finish it without applying it twice.";
        finish = "Terminer", "Finish";
        finished =
            "La requête interrompue est terminée. Elle n’a été appliquée qu’une fois.",
            "The interrupted request is complete. It was applied only once.";

        loading = "Chargement…", "Loading…";
        chunk_missing =
            "Cette page n’a pas pu être chargée. Ce navigateur n’en a pas de copie, et le site ne l’a pas fournie. Vérifiez votre connexion, puis réessayez. Si une nouvelle version vient d’être installée, rechargez la page.",
            "This page could not be loaded. This browser has no copy of it, and the site did not send it. Check your connection, then try again. If a new version has just been installed, reload the page.";
        new_version =
            "Une nouvelle version est prête. Rechargez quand vous voulez\u{a0}: ce qui est saisi sans être envoyé sera perdu.",
            "A new version is ready. Reload when it suits you: what is typed but not sent will be lost.";
        reload = "Recharger", "Reload";
        retry = "Réessayer", "Try again";
        data_of: Template<1> = t("Données de {0}."), t("Data from {0}.");
        stale_since: Template<1> =
            t("Données de {0}\u{a0}: la dernière actualisation a échoué."),
            t("Data from {0}: the last refresh failed.");
        /// Displayed when the page has already shown newer data.
        outdated =
            "Les nœuds joignables sont en retard\u{a0}: des changements récents peuvent manquer ici.",
            "The nodes that can be reached are behind: recent changes may be missing here.";
        /// Values: the number of omitted entries, their total number, and the first error.
        unreadable: Counted<3> =
            Counted {
                one: t("{0} entrée sur {1} n’a pas pu être lue\u{a0}: {2}"),
                many: t("{0} entrées sur {1} n’ont pas pu être lues. La première\u{a0}: {2}"),
            },
            Counted {
                one: t("{0} of {1} entries could not be read: {2}"),
                many: t("{0} of {1} entries could not be read. The first one: {2}"),
            };
        updated_at: Template<1> = t("mis à jour à {0}"), t("updated at {0}");
        close = "Fermer", "Close";
        dismiss = "Fermer ce message", "Dismiss this message";
        undo = "Annuler", "Undo";
        notices = "Messages", "Messages";
        show = "Afficher", "Show";
        hide = "Masquer", "Hide";
        show_password = "Afficher le mot de passe", "Show password";
        hide_password = "Masquer le mot de passe", "Hide password";
        required = "obligatoire", "required";

        not_found_title = "Page introuvable", "Page not found";
        not_found_text =
            "Aucune page n’existe à cette adresse. Le lien est peut-être périmé ou incomplet.",
            "No page exists at this address. The link may be outdated or incomplete.";
        forbidden_title = "Accès non autorisé", "Access denied";
        /// Value: the role of the signed-in user.
        forbidden_text: Template<1> =
            t("Le rôle «\u{a0}{0}\u{a0}» ne donne pas accès à cette page. Revenez à votre page, ou connectez-vous avec un autre compte."),
            t("The role “{0}” does not have access to this page. Go back to your page, or sign in with another account.");
        to_my_page = "Revenir à ma page", "Back to my page";
        to_login = "Se connecter", "Sign in";
    }
}
