//! Texts of the login page.

use super::template::{Template, t};
use super::texts;

texts! {
    /// The texts of the page.
    pub fn login() -> LoginText {
        tabs = "Se connecter ou s’inscrire", "Sign in or register";
        tab_sign_in = "Connexion", "Sign in";
        tab_user = "Inscription", "Register";
        tab_provider = "Inscription prestataire", "Register as provider";
        title_user = "Créer un compte utilisateur", "Create a user account";
        title_provider = "Créer un compte prestataire", "Create a provider account";
        title = "Connexion", "Sign in";
        /// The purpose of the application.
        about =
            "Réservez votre place d’autocar et retrouvez vos billets.",
            "Book your bus seat and find your tickets.";
        demo_accounts = "Comptes de démonstration", "Demo accounts";
        /// Leads to the page where anybody may break a simulated cluster.
        lab =
            "Sans compte\u{a0}: cassez un cluster simulé dans le laboratoire",
            "Without an account: break a simulated cluster in the lab";
        /// The nodes that this browser uses instead of those of the site.
        own_nodes: Template<1> =
            t("Les réglages de ce navigateur remplacent les nœuds de ce site. Votre mot de passe est envoyé à\u{a0}: {0}."),
            t("The settings of this browser replace the nodes of this site. Your password is sent to: {0}.");
        use_site_nodes = "Utiliser les nœuds du site", "Use the nodes of the site";
        email = "Adresse e-mail", "Email address";
        password = "Mot de passe", "Password";
        submit = "Se connecter", "Sign in";
        submitting = "Connexion en cours…", "Signing in…";
        /// Followed by whom to ask.
        forgotten = "Mot de passe oublié\u{a0}?", "Forgot your password?";
        wrong = "Adresse e-mail ou mot de passe incorrect.", "Incorrect email address or password.";
        /// The browser withholds the response.
        probably_wrong =
            "L’adresse e-mail ou le mot de passe est probablement incorrect. Le navigateur ne peut pas lire la réponse du cluster\u{a0}: il manque des en-têtes CORS à ses réponses d’erreur.",
            "The email address or the password is probably wrong. The browser cannot read the cluster’s response: its error responses lack CORS headers.";
        /// For a login that succeeded, but whose first call was rejected as unauthenticated.
        never_known =
            "Le serveur a accepté la connexion, mais refusé la requête suivante. Il attend peut-être les en-têtes X-User-Id et X-User-Role\u{a0}: activez legacyIdentityHeaders dans la configuration.",
            "The server accepted the sign-in but rejected the next request. It may require the X-User-Id and X-User-Role headers: enable legacyIdentityHeaders in the configuration.";
        email_missing = "Saisissez votre adresse e-mail.", "Enter your email address.";
        password_missing = "Saisissez votre mot de passe.", "Enter your password.";
        ask_administrator =
            "Demandez-en un nouveau à l’administrateur du site.",
            "Ask the site’s administrator for a new one.";
        new_password = "Nouveau mot de passe", "New password";
        temporary =
            "Votre mot de passe est temporaire. Choisissez le vôtre.",
            "Your password is a temporary one. Choose your own.";
        new_password_rule: Template<1> =
            t("Choisissez un autre mot de passe, d’au moins {0} caractères."),
            t("Choose another password, of at least {0} characters.");
        departures = "Voir les départs et les prix sans compte", "See departures and prices without an account";
        to_see =
            "Connectez-vous ou inscrivez-vous pour voir les départs de ce site.",
            "Sign in or register to see the departures of this site.";
        to_book =
            "Connectez-vous ou inscrivez-vous pour continuer. Votre choix est conservé.",
            "Sign in or register to continue. Your choice is kept.";
    }
}

texts! {
    /// The texts about a session that outlasts its tab.
    pub fn keep() -> KeepText {
        label = "Rester connecté sur cet appareil", "Keep me signed in on this device";
        hint =
            "Pour les voyageurs\u{a0}: vos billets s’ouvrent même sans réseau.",
            "For travellers: your tickets open even without a network.";
    }
}
