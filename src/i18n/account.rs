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
