//! Why a gateway does not reach a node.

use super::texts;

texts! {
    /// Each cause, and the next step.
    pub(crate) fn causes() -> CauseText {
        refused: [&'static str; 2] =
            ["Le nœud ne tourne pas.", "Sa machine répond à la passerelle, mais rien n’écoute sur son port. Démarrez-le, et cherchez dans son journal pourquoi il s’est arrêté."],
            ["The node is not running.", "Its machine answers the gateway, but nothing listens at its port. Start it, and look in its log for why it has ended."];
        silent: [&'static str; 2] =
            ["Le nœud ne répond pas à la passerelle.", "Il est figé ou surchargé, sa machine est éteinte, ou un pare-feu rejette les paquets. Vérifiez la machine, puis redémarrez le nœud."],
            ["The node does not answer the gateway.", "It is frozen or overloaded, its machine is off, or a firewall drops the packets. Check the machine, then restart the node."];
        unknown_name: [&'static str; 2] =
            ["La passerelle ne connaît pas le nom du nœud.", "Vérifiez l’adresse donnée dans --node, et le DNS de la machine de la passerelle."],
            ["The gateway cannot resolve the node’s name.", "Check the address in --node, and the DNS of the gateway’s machine."];
        no_route: [&'static str; 2] =
            ["La passerelle n’atteint pas la machine du nœud.", "Vérifiez que la machine est allumée, puis le réseau entre les deux."],
            ["The gateway cannot reach the node’s machine.", "Check that the machine is on, then the network between the two."];
        tls: [&'static str; 2] =
            ["La passerelle refuse le TLS du nœud.", "Vérifiez le nom et la date de son certificat. Le journal de la passerelle donne les détails."],
            ["The gateway refuses the node’s TLS.", "Check the name and the date of its certificate. The gateway’s log has the details."];
        closed: [&'static str; 2] =
            ["Le nœud ferme la connexion sans répondre.", "Il démarre, s’arrête ou plante, ou un pare-feu coupe la connexion. Consultez son journal."],
            ["The node closes the connection without answering.", "It is starting, ending or crashing, or a firewall cuts the connection. Read its log."];
        protocol: [&'static str; 2] =
            ["Ce qui écoute à l’adresse du nœud ne parle pas HTTP.", "Vérifiez le port, et http ou https, dans --node."],
            ["What listens at the node’s address does not speak HTTP.", "Check the port, and http or https, in --node."];
        untold: [&'static str; 2] =
            ["Le proxy devant le nœud répond, mais ne l’atteint pas.", "Vérifiez que le nœud tourne. Le journal du proxy en donne la raison."],
            ["The proxy in front of the node answers, but does not reach it.", "Check that the node is running. The proxy’s log has the reason."];
    }
}
