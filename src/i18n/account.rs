//! Texts about the user's own account.

use super::template::{Template, t};
use super::texts;

texts! {
    /// Returns the texts about the user's own account.
    pub fn account() -> AccountText {
        title = "Mon compte", "My account";
        about =
            "Votre nom et votre téléphone figurent sur la liste des passagers de la compagnie.",
            "The company sees your name and phone number on its passenger list.";
        name = "Nom", "Name";
        phone = "Téléphone (facultatif)", "Phone (optional)";
        email_is: Template<1> = t("Adresse e-mail\u{a0}: {0}"), t("Email address: {0}");
        save = "Enregistrer", "Save";
        saving = "Enregistrement en cours…", "Saving…";
        saved = "Votre compte a été enregistré.", "Your account has been saved.";

        password = "Mot de passe", "Password";
        current = "Mot de passe actuel", "Current password";
        new = "Nouveau mot de passe", "New password";
        change = "Changer le mot de passe", "Change password";
        changed =
            "Votre mot de passe a été changé. Les autres appareils doivent se reconnecter.",
            "Your password has been changed. Other devices have to sign in again.";
        unknown =
            "Pas de réponse claire\u{a0}: essayez l’ancien mot de passe, puis le nouveau, à votre prochaine connexion.",
            "No clear response: at your next login, try the old password first and then the new one.";
    }
}

texts! {
    /// The administrator's texts about a temporary password. Values: the address of the account.
    pub(crate) fn temporary() -> TemporaryText {
        search = "Chercher un nom ou une adresse", "Search for a name or an address";
        none_found = "Aucun compte trouvé.", "No account was found.";
        column = "Mot de passe", "Password";
        give = "Donner un mot de passe temporaire…", "Give a temporary password…";
        not_replaced = "Mot de passe temporaire pas encore remplacé", "Temporary password not yet replaced";
        question: Template<1> = t("Donner un mot de passe temporaire à {0}\u{a0}?"), t("Give {0} a temporary password?");
        effect =
            "Son mot de passe actuel ne fonctionnera plus, et ses sessions prendront fin. Vérifiez d’abord que la demande vient bien de cette personne.",
            "Their present password stops working, and their sessions end. First make sure that it is this person who asks.";
        accept = "Remplacer le mot de passe", "Replace the password";
        cancel = "Annuler", "Cancel";
        title: Template<1> = t("Mot de passe temporaire de {0}"), t("Temporary password of {0}");
        hand_over =
            "Il n’est affiché qu’une fois. Transmettez-le à cette personne\u{a0}: elle choisira le sien en se connectant.",
            "It is shown only once. Pass it on to this person, who chooses their own when they sign in.";
        close = "Fermer", "Close";
        unknown: Template<1> =
            t("Le mot de passe de {0} a peut-être été remplacé. Donnez-lui un autre mot de passe temporaire."),
            t("The password of {0} may have been replaced. Give them another temporary password.");
    }
}
