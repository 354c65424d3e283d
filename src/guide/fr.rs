//! Le guide en français.

use super::{Block, Chapter, Guide, Topic};

pub(super) const GUIDE: Guide = Guide {
    title: "Guide d’utilisation",
    intro: "VCube-Raft réserve des places sur un cluster de plusieurs nœuds. Quand un nœud tombe en panne, la page continue avec les autres\u{a0}: vous n’avez rien à recharger et vous restez connecté.",
    contents: "Sommaire",
    chapters: &[
        Chapter { id: "start", title: "Premiers pas", topics: START },
        Chapter { id: "book", title: "Réserver une place", topics: BOOK },
        Chapter { id: "provide", title: "Proposer des départs", topics: PROVIDE },
        Chapter { id: "operate", title: "Exploiter le cluster", topics: OPERATE },
        Chapter { id: "research", title: "Mesurer", topics: RESEARCH },
    ],
};

const START: &[Topic] = &[
    Topic {
        id: "account",
        title: "Se connecter ou créer un compte",
        blocks: &[
            Block::Text(
                "La page de connexion a trois onglets\u{a0}: connexion, inscription comme utilisateur et inscription comme prestataire. Après la connexion, vous arrivez sur la page de votre rôle. Si vous avez oublié votre mot de passe, adressez-vous à la personne indiquée\u{a0}: un administrateur peut vous en donner un temporaire, que vous remplacez en vous connectant.",
            ),
            Block::Text(
                "Quand votre session expire, reconnectez-vous pour revenir à la page où vous étiez. Un lien ouvert dans un nouvel onglet conserve votre connexion, tant qu’un de vos onglets est ouvert\u{a0}; la déconnexion vaut pour tous.",
            ),
            Block::Text(
                "Les voyageurs peuvent cocher «\u{a0}Rester connecté sur cet appareil\u{a0}». La session et les billets survivent alors à l’onglet, jusqu’à votre déconnexion ou la connexion d’une autre personne. Une fois la session expirée, les billets s’ouvrent encore sans réseau\u{a0}; avec un réseau, il faut vous reconnecter. Ne cochez pas cette case sur un appareil partagé.",
            ),
        ],
    },
    Topic {
        id: "display",
        title: "Langue, thème et clavier",
        blocks: &[Block::List(&[
            "Choisissez la langue (français, anglais) et le thème (clair, sombre, système) dans le menu de chaque page. Ce navigateur retient votre choix.",
            "Tout fonctionne au clavier\u{a0}: Tab pour avancer, Entrée pour activer, les flèches dans les onglets, les graphiques et les barres de contrôles, Échap pour fermer une boîte de dialogue.",
            "Le premier lien de chaque page, «\u{a0}Aller au contenu\u{a0}», évite la navigation.",
            "Les messages s’affichent un à un, sous l’en-tête. Une erreur, ou une offre d’annuler, attend derrière un message plus récent et revient quand vous fermez celui-ci.",
        ])],
    },
    Topic {
        id: "messages",
        title: "Les messages affichés",
        blocks: &[Block::Terms(&[
            ("Chargement", "Aucune donnée n’est encore arrivée."),
            (
                "Données de 14:02",
                "La dernière actualisation a échoué\u{a0}: les données affichées datent de cette heure.",
            ),
            (
                "Aucun nœud ne répond depuis 14:02",
                "Le bandeau indique les nœuds essayés, la cause des échecs et l’heure de la prochaine tentative.",
            ),
            (
                "Votre appareil est hors ligne depuis 14:02",
                "Ni les nœuds ni ce site ne sont joignables depuis votre appareil. Vérifiez votre connexion.",
            ),
        ])],
    },
];

const BOOK: &[Topic] = &[
    Topic {
        id: "book-seat",
        title: "Réserver une place",
        blocks: &[
            Block::Steps(&[
                "Choisissez un départ dans la liste. Un compte n’est nécessaire que pour réserver, et votre choix est conservé pendant la connexion ou l’inscription.",
                "Choisissez une place libre sur le plan. Les places prises et les vôtres sont signalées.",
                "Sélectionnez «\u{a0}Réserver\u{a0}», puis «\u{a0}Voir mon billet\u{a0}». Dans «\u{a0}Mes voyages\u{a0}», vous pouvez l’ajouter à votre calendrier ou l’imprimer. «\u{a0}Réserver le retour\u{a0}» affiche les départs dans l’autre sens.",
            ]),
            Block::Text("Vous ne réservez jamais deux fois, même après un double clic ou la panne d’un nœud."),
            Block::Text(
                "Si le prix, l’heure ou un lieu a changé depuis votre choix, la page vous redemande votre accord.",
            ),
        ],
    },
    Topic {
        id: "book-ticket",
        title: "Votre billet",
        blocks: &[Block::List(&[
            "Il garde le prix de votre réservation. «\u{a0}Au tarif actuel\u{a0}» signifie que ce prix n’est pas connu ici.",
            "Si la compagnie modifie le départ, le billet affiche la nouvelle valeur et barre l’ancienne. Ajoutez-le de nouveau à votre calendrier pour remplacer l’entrée.",
            "Un départ retiré ou annulé figure en premier, avec le motif et le moyen de joindre la compagnie. Toute nouvelle de ce genre reste en haut de la recherche jusqu’à «\u{a0}J’ai vu\u{a0}».",
            "Il reste affiché jusqu’à l’arrivée, et au moins six heures après le départ. Sans réseau, il indique sa dernière mise à jour.",
        ])],
    },
    Topic {
        id: "book-unknown",
        title: "Sans connexion",
        blocks: &[
            Block::Text(
                "Une réservation qui ne peut pas être envoyée ou qui reste sans réponse attend. Elle est terminée dès que possible, même après un rechargement, et la page vous en annonce l’issue.",
            ),
            Block::Text(
                "Si vous changez d’avis, sélectionnez «\u{a0}Ne plus réserver\u{a0}». Plus rien n’est envoyé, et la page vous dit si une place était déjà réservée.",
            ),
        ],
    },
    Topic {
        id: "book-cancel",
        title: "Annuler un voyage",
        blocks: &[Block::Text(
            "Dans «\u{a0}Mes voyages\u{a0}», sélectionnez «\u{a0}Annuler\u{a0}» pour une place ou pour toutes, puis confirmez\u{a0}: elles redeviennent disponibles pour tout le monde. Certains anciens serveurs ne permettent pas d’annuler\u{a0}; dans ce cas, contactez votre administrateur.",
        )],
    },
];

const PROVIDE: &[Topic] = &[
    Topic {
        id: "provide-vehicle",
        title: "Créer et publier un départ",
        blocks: &[
            Block::Steps(&[
                "Sélectionnez «\u{a0}Nouveau départ\u{a0}», puis saisissez le trajet, le jour et l’heure, le prix et le nombre de places (1 à 80).",
                "Enregistrez-le. Les places sont créées avec lui.",
                "Sélectionnez «\u{a0}Publier\u{a0}» pour ouvrir les places à la réservation. Au-dessus de la liste, «\u{a0}Les publier ensemble\u{a0}» le fait pour plusieurs brouillons.",
            ]),
            Block::Text(
                "«\u{a0}Dupliquer\u{a0}» et «\u{a0}Répéter\u{a0}», dans le menu d’une ligne, créent à nouveau le même départ, par exemple chaque vendredi. «\u{a0}Répéter\u{a0}» ignore les jours où il existe déjà, et les nomme. Si la page est rechargée avant l’enregistrement, votre saisie est restaurée.",
            ),
        ],
    },
    Topic {
        id: "provide-bookings",
        title: "Trouver un départ et voir qui voyage",
        blocks: &[
            Block::Text(
                "Les prochains départs viennent en premier, vingt par page, et les départs passés en dernier. Cherchez par ville, nom ou plaque, choisissez un jour, ou sélectionnez «\u{a0}Passés\u{a0}». La recherche trouve aussi un passager par nom, référence ou téléphone.",
            ),
            Block::Text(
                "Sélectionnez un départ pour afficher ses passagers par place, avec nom et téléphone. Vous pouvez imprimer la liste, avec des cases à cocher à la porte, et annuler une réservation. Le voyageur le voit dans «\u{a0}Mes voyages\u{a0}», mais ne reçoit pas de message.",
            ),
        ],
    },
    Topic {
        id: "provide-change",
        title: "Modifier, ne plus publier, annuler ou supprimer un départ",
        blocks: &[Block::List(&[
            "Quand vous déplacez un départ, son arrivée suit. Avant d’enregistrer un autre lieu ou une autre heure, la page indique combien de passagers sont concernés. Un nouveau prix ne vaut que pour les prochaines réservations. Vous ne pouvez pas réduire le nombre de places si cela supprime une place réservée.",
            "Quand vous cessez de publier un départ, ses réservations existantes restent valables.",
            "«\u{a0}Annuler le départ\u{a0}» arrête la vente et annule toutes les places. Les passagers lisent votre motif sur leur billet, sauf si la page indique que le serveur ne le transmet pas. Après une interruption, sélectionnez «\u{a0}Terminer l’annulation\u{a0}» au-dessus de la liste, ou annulez de nouveau le départ.",
            "Un départ dont des places sont réservées ne peut pas être supprimé. Annulez-le d’abord.",
        ])],
    },
];

const OPERATE: &[Topic] = &[
    Topic {
        id: "operate-look",
        title: "L’état du cluster en un coup d’œil",
        blocks: &[
            Block::Text(
                "«\u{a0}Vue d’ensemble\u{a0}» commence par une phrase\u{a0}: ce qui se passe, ce que cela change pour les réservations, et ce qu’il faut faire. L’indicateur en haut de chaque page et le titre de l’onglet le résument. Sélectionnez l’indicateur pour ouvrir la liste des nœuds et changer de nœud.",
            ),
            Block::Text(
                "En dessous se trouvent les nœuds, les derniers incidents et les réservations de la dernière heure. Tous les incidents et le journal des événements sont à un clic.",
            ),
            Block::Text(
                "Sélectionnez le nom d’un nœud pour ouvrir sa page\u{a0}: latence, contrôles de santé, trafic réel, rapport sur les autres nœuds et événements. «\u{a0}Pourquoi ce nœud\u{a0}?\u{a0}» liste les candidats pour la prochaine requête, avec la raison de leur position.",
            ),
        ],
    },
    Topic {
        id: "operate-states",
        title: "Les états d’un nœud",
        blocks: &[
            Block::Text("La ligne d’un nœud nomme chacun de ses problèmes."),
            Block::Terms(&[
                ("Sain", "Le nœud répond et n’a aucun problème."),
                (
                    "Ne répond pas normalement",
                    "Il vient de manquer une réponse, ou ne répond qu’à certaines requêtes. Un contrôle est en cours.",
                ),
                (
                    "En panne",
                    "Il refuse les connexions ou reste silencieux. Démarrez-le, ou redémarrez-le s’il est bloqué.",
                ),
                (
                    "Injoignable",
                    "Les autres nœuds y ont accès, ou un pare-feu interdit ses contrôles. Vérifiez le réseau qui y mène, sans le redémarrer.",
                ),
                ("Coupé de la majorité", "Il répond, mais il a perdu les autres nœuds. Vérifiez le réseau entre eux."),
                (
                    "Entrées de retard, ses requêtes échouent, lent, instable",
                    "Il tourne, mais on ne peut pas compter sur lui. Lisez son journal, et vérifiez son disque et sa charge.",
                ),
                (
                    "En reprise",
                    "Il fonctionne de nouveau, et reste sous surveillance de 5 à 30 secondes, ou davantage après des rechutes, avant que les requêtes lui reviennent.",
                ),
            ]),
            Block::Text(
                "Le journal des événements montre comment ce navigateur traite un nœud. Il est «\u{a0}suspect\u{a0}» après un échec, «\u{a0}en panne\u{a0}» quand un contrôle l’a confirmé, «\u{a0}en test\u{a0}» jusqu’à deux contrôles réussis, puis «\u{a0}en reprise\u{a0}» tant qu’il est surveillé.",
            ),
        ],
    },
    Topic {
        id: "operate-vcube",
        title: "Comment les nœuds se surveillent",
        blocks: &[
            Block::Text(
                "Un cluster se compose de plusieurs ordinateurs, ses nœuds, qui conservent les mêmes réservations. Pour continuer quand l’un d’eux tombe en panne, chaque nœud doit savoir lesquels des autres fonctionnent. Trois nœuds peuvent simplement se contrôler en permanence. Avec huit nœuds, il faudrait 56 contrôles par seconde\u{a0}; avec seize, 240.",
            ),
            Block::Text(
                "VCube répartit ce travail. Imaginez les nœuds aux sommets d’un cube\u{a0}: chacun contrôle quelques voisins une fois par seconde et apprend d’eux l’état des autres. Huit nœuds n’ont besoin que de 24 contrôles, et tous connaissent une panne après trois tours au plus. Un nœud qui ne répond pas à trois contrôles de suite est considéré comme étant en panne.",
            ),
            Block::Text(
                "VCube détecte seulement les nœuds qui fonctionnent. C’est Raft qui décide de ce qui est réservé. Voici les termes de Raft utilisés dans les pages\u{a0}:",
            ),
            Block::Terms(&[
                (
                    "Leader",
                    "Le nœud qui met les réservations en ordre. S’il tombe en panne, les autres élisent un nouveau leader en une seconde ou deux.",
                ),
                (
                    "Mandat",
                    "Le numéro de l’élection. De deux nœuds qui se déclarent leader, celui du mandat le plus élevé a raison.",
                ),
                (
                    "Quorum",
                    "Plus de la moitié des nœuds\u{a0}: deux sur trois, trois sur cinq. Sans quorum, les réservations attendent, pour qu’aucune place ne soit réservée deux fois.",
                ),
                (
                    "Journal",
                    "La liste de toutes les décisions. Un nœud dont le journal a du retard est en train de le rattraper.",
                ),
            ]),
        ],
    },
    Topic {
        id: "operate-reach",
        title: "La connectivité du cluster",
        blocks: &[
            Block::Text(
                "«\u{a0}Cluster\u{a0}» demande à chaque nœud, une fois par seconde, comment il voit les autres, et compare les rapports. Lisez la page de haut en bas\u{a0}: le diagnostic, les rapports qui l’expliquent, puis les contrôles entre nœuds.",
            ),
            Block::Terms(&[
                (
                    "Diagnostic",
                    "Résume la situation et indique combien de pannes le cluster peut encore supporter. Sans quorum, aucune place ne peut être réservée.",
                ),
                (
                    "Matrice de connectivité",
                    "Chaque ligne montre comment un nœud voit les autres\u{a0}: une case rouge dans la ligne du nœud 0, sous le nœud 2, signifie que le nœud 0 n’atteint pas le nœud 2. La première ligne est celle de ce navigateur. Les états en pointillés sont périmés et ne comptent pas.",
                ),
                (
                    "Contrôles entre nœuds",
                    "Chaque flèche est un contrôle effectué en ce moment. Quand un nœud tombe en panne, les contrôles de ses voisins sont redistribués.",
                ),
                (
                    "Coupure à sens unique",
                    "Un nœud n’en atteint plus un autre, contrairement aux autres nœuds. Vérifiez le réseau entre ces deux nœuds, et non les nœuds eux-mêmes.",
                ),
                (
                    "Partition réseau",
                    "Les nœuds sont séparés en groupes qui ne communiquent plus. Le groupe majoritaire continue de fonctionner\u{a0}; les autres n’acceptent aucune réservation et se mettent à jour ensuite.",
                ),
                (
                    "Changer de leader",
                    "Nomme un autre nœud leader. La page explique l’effet au préalable, puis indique la durée du changement.",
                ),
            ]),
        ],
    },
    Topic {
        id: "operate-touch",
        title: "Avant d’arrêter ou de mettre à jour un nœud",
        blocks: &[Block::Steps(&[
            "Ouvrez «\u{a0}Cluster\u{a0}» et parcourez la liste de vérification. Elle indique ce qui a été mesuré et, pour chaque vérification qui échoue, que faire. Vous pouvez l’imprimer sur une page.",
            "Dans la liste des nœuds, sélectionnez «\u{a0}Mettre en maintenance…\u{a0}» sur la ligne du nœud, puis confirmez. Si le serveur n’a pas cette fonction, écrivez dans config.json la ligne que la boîte de dialogue affiche.",
            "Attendez que la ligne indique «\u{a0}arrêt sans risque\u{a0}».",
            "Arrêtez le nœud, faites votre intervention, redémarrez-le, et attendez que la ligne indique de nouveau «\u{a0}arrêt sans risque\u{a0}».",
            "Sélectionnez «\u{a0}Remettre en service\u{a0}», et attendez que la ligne n’indique plus «\u{a0}de retour\u{a0}» avant de passer au nœud suivant.",
        ])],
    },
    Topic {
        id: "operate-levers",
        title: "Les actions sur les nœuds",
        blocks: &[Block::Terms(&[
            (
                "Utiliser",
                "Fait du nœud le nœud préféré de ce navigateur, immédiatement. Les pages des autres restent où elles sont. «\u{a0}Annuler\u{a0}» revient en arrière. Si le nœud n’est pas sain, une boîte de dialogue montre d’abord son état et l’effet.",
            ),
            (
                "Mettre en maintenance",
                "Les pages de tous les utilisateurs quittent le nœud. Il sert encore s’il n’en reste aucun autre, et son absence ne déclenche pas d’alerte. C’est refusé si les autres nœuds ne forment pas une majorité.",
            ),
            ("Revenir au choix automatique", "Supprime la préférence pour un nœud."),
            ("Tester", "Lance un contrôle de santé et affiche le résultat."),
            (
                "Réinitialiser",
                "Efface les échecs que ce navigateur a comptés pour le nœud, et le contrôle de nouveau. Cela ne répare rien. Pour tous les nœuds, c’est possible toutes les cinq secondes.",
            ),
            (
                "Imposer ce nœud",
                "Pour un diagnostic, sur la page du nœud\u{a0}: toutes les requêtes de cet onglet vont à ce nœud, sans bascule, pendant dix minutes au plus. Un bandeau le rappelle et permet d’y mettre fin.",
            ),
        ])],
    },
    Topic {
        id: "operate-journal",
        title: "Le journal des événements et les alertes",
        blocks: &[
            Block::Text(
                "Le journal indique les nœuds en panne et la cause, la destination des requêtes, leur attente et les actions manuelles. Il conserve les 512 derniers événements depuis l’ouverture de la page. Vous pouvez le filtrer et l’exporter en JSON, sans jeton.",
            ),
            Block::Text(
                "Si vous activez les alertes, ce navigateur vous prévient quand un nœud tombe en panne, quand le cluster devient indisponible et quand tout est rétabli. Cela fonctionne aussi quand la page est masquée\u{a0}: un seul onglet contrôle alors le cluster, une fois par minute. Quand la session se termine, une dernière notification signale l’arrêt des alertes\u{a0}; un navigateur fermé ne le peut pas. Chaque alerte indique combien de pannes le cluster peut encore supporter. Dans les réglages, choisissez combien de temps une panne doit durer avant d’être signalée, et vos heures calmes.",
            ),
        ],
    },
    Topic {
        id: "operate-when",
        title: "Résoudre un problème",
        blocks: &[Block::Terms(&[
            (
                "Un nœud est en panne",
                "Ce n’est pas urgent\u{a0}: les autres nœuds traitent les requêtes. Ouvrez la page du nœud et lancez le diagnostic, qui distingue un nœud arrêté d’un problème CORS. Redémarrez le nœud ou corrigez ses en-têtes\u{a0}; il est repris automatiquement.",
            ),
            (
                "Les contrôles de santé réussissent, mais les requêtes échouent",
                "La bascule se fie aux requêtes. Vérifiez les journaux et le disque du nœud, et qu’il autorise les requêtes OPTIONS.",
            ),
            (
                "«\u{a0}Sans quorum\u{a0}»",
                "Moins de la majorité des nœuds communiquent entre eux\u{a0}: les lectures continuent, les écritures attendent. Rétablissez les nœuds ou le réseau entre eux.",
            ),
            (
                "Un nœud tombe en panne et revient sans cesse",
                "Il est écarté de plus en plus longtemps. Cherchez la cause avant de le réinitialiser.",
            ),
            (
                "«\u{a0}Autre cluster\u{a0}»",
                "Le nœud répond mais appartient à un autre cluster que celui de cette page\u{a0}: il ne reçoit aucune requête. Corrigez son adresse, ou sélectionnez «\u{a0}Utiliser ce cluster\u{a0}» si le cluster a été recréé.",
            ),
            (
                "«\u{a0}Même nœud que …, compté une seule fois\u{a0}»",
                "Deux adresses de la liste mènent au même nœud\u{a0}: la redondance est moindre qu’il n’y paraît. Corrigez la liste.",
            ),
            (
                "Aucun nœud ne répond",
                "Le bandeau indique la cause pour chaque nœud. Si votre propre appareil est hors ligne, le bandeau le signale.",
            ),
            (
                "Un nœud doit être arrêté",
                "Suivez les étapes de «\u{a0}Avant d’arrêter ou de mettre à jour un nœud\u{a0}».",
            ),
        ])],
    },
    Topic {
        id: "operate-settings",
        title: "Les réglages",
        blocks: &[Block::Text(
            "Vous pouvez ajouter, retirer et réordonner des nœuds\u{a0}; les changements s’appliquent immédiatement. Un nœud est testé avant d’être ajouté, et une boîte de dialogue rappelle qu’il recevra votre jeton de session. Les délais s’appliquent immédiatement eux aussi, et se trouvent sous «\u{a0}Avancé\u{a0}». Vos réglages sont enregistrés dans ce navigateur et remplacent ceux de config.json. Vous pouvez les réinitialiser, les exporter et les importer\u{a0}; un import montre d’abord les changements et demande confirmation.",
        )],
    },
];

const RESEARCH: &[Topic] = &[
    Topic {
        id: "research-live",
        title: "Démonstration en direct",
        blocks: &[Block::Text(
            "«\u{a0}En direct\u{a0}» montre ce que le cluster mesure en ce moment\u{a0}: livraison causale et consensus, tolérance aux pannes, producteurs très actifs et accès par rôle. Chaque chiffre dit qui l’a compté\u{a0}; celui qui n’a pas encore été mesuré n’apparaît pas.",
        )],
    },
    Topic {
        id: "research-tests",
        title: "Tests de performance",
        blocks: &[
            Block::Steps(&[
                "Réglez le rythme et la durée, ou choisissez un préréglage, puis sélectionnez «\u{a0}Lancer le test\u{a0}». Les réservations sont prévues à ce rythme quoi que fasse le cluster, et chacune est chronométrée depuis l’instant où elle était prévue.",
                "Pour savoir ce que coûte une panne, arrêtez un nœud pendant le test. Épargnez celui qui l’exécute, que la page indique\u{a0}: sans lui, le test est coupé et n’affirme rien.",
                "Lisez la phrase. La plus longue pause est le temps pendant lequel aucune réservation n’a abouti\u{a0}; les graphiques la montrent à côté des pannes et des changements de leader. Vous pouvez arrêter un test à tout moment.",
            ]),
            Block::Text(
                "L’historique est enregistré dans ce navigateur. Vous pouvez nommer les tests, en comparer deux, et les exporter en JSON ou en CSV, y compris seconde par seconde. Dans le CSV, les chiffres de la page commencent à la colonne «\u{a0}requested\u{a0}»\u{a0}; les durées et le débit qui précèdent portent sur un relevé par seconde, annulations comprises. «\u{a0}Recherche\u{a0}» juge ses objectifs d’après le dernier test. Avec un serveur qui ne donne que des moyennes, les pauses ne sont pas mesurées.",
            ),
        ],
    },
    Topic {
        id: "research-charts",
        title: "Lire un graphique",
        blocks: &[Block::List(&[
            "Pointez le graphique ou utilisez les flèches pour lire une valeur. Début et Fin mènent à la première et à la dernière.",
            "«\u{a0}Tableau\u{a0}» affiche les mêmes valeurs en chiffres.",
            "Un trou dans une courbe signifie que rien n’a été mesuré à ce moment.",
        ])],
    },
];
