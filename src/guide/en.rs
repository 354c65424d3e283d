//! The guide in English.

use super::{Block, Chapter, Guide, Topic};

pub(super) const GUIDE: Guide = Guide {
    title: "User guide",
    intro: "VCube-Raft books seats on a cluster of several nodes. When a node fails, the page continues with the others: you do not have to reload anything, and you stay signed in.",
    contents: "Contents",
    chapters: &[
        Chapter { id: "start", title: "Getting started", topics: START },
        Chapter { id: "book", title: "Booking a seat", topics: BOOK },
        Chapter { id: "provide", title: "Offering departures", topics: PROVIDE },
        Chapter { id: "operate", title: "Operating the cluster", topics: OPERATE },
        Chapter { id: "research", title: "Measuring", topics: RESEARCH },
    ],
};

const START: &[Topic] = &[
    Topic {
        id: "account",
        title: "Sign in or create an account",
        blocks: &[
            Block::Text(
                "The sign-in page has three tabs: sign in, register as a user, and register as a provider. After signing in, you land on the page of your role. If you have forgotten your password, ask whom the page names: an administrator can give you a temporary one, which you replace when you sign in.",
            ),
            Block::Text(
                "When your session expires, sign in again to return to the page where you were. Links opened in a new tab are signed in too, as long as one of your tabs is open; signing out applies to all of them.",
            ),
            Block::Text(
                "Travellers can tick “Keep me signed in on this device”. The session and the tickets then outlast the tab, until you sign out or somebody else signs in. Once the session has expired, the tickets still open without a network; with one, you are asked to sign in again. Leave it unticked on a shared device.",
            ),
        ],
    },
    Topic {
        id: "display",
        title: "Language, theme and keyboard",
        blocks: &[Block::List(&[
            "Choose the language (French, English) and the theme (light, dark, system) in the menu of any page. This browser remembers your choice.",
            "Everything works with the keyboard: Tab to move on, Enter to activate, arrow keys in tabs, charts and check bars, Escape to close a dialog.",
            "The first link of every page, “Skip to content”, skips the navigation.",
            "Messages appear one at a time, below the header. An error, or an offer to undo, waits behind a later message and returns when you close that one.",
        ])],
    },
    Topic {
        id: "messages",
        title: "Messages on the pages",
        blocks: &[Block::Terms(&[
            ("Loading", "No data has arrived yet."),
            ("Data from 14:02", "The last refresh failed, so the data shown is from that time."),
            (
                "No node has responded since 14:02",
                "The banner shows which nodes were tried, why they failed, and when the next attempt starts.",
            ),
            (
                "Your device has been offline since 14:02",
                "Neither the nodes nor this site can be reached from your device. Check your connection.",
            ),
        ])],
    },
];

const BOOK: &[Topic] = &[
    Topic {
        id: "book-seat",
        title: "Book a seat",
        blocks: &[
            Block::Steps(&[
                "Choose a departure from the list. You need an account only to book, and keep your seats while you sign in or register.",
                "Choose a free seat on the plan. Taken seats and your own are marked.",
                "Select “Book”, and then “See my ticket”. Under “My trips” you can add it to your calendar or print it. “Book the return trip” shows the departures in the other direction.",
            ]),
            Block::Text("You are never booked twice, even if you click twice or a node fails."),
            Block::Text("If the price, the time or a place has changed since you chose, the page asks you again."),
        ],
    },
    Topic {
        id: "book-ticket",
        title: "Your ticket",
        blocks: &[Block::List(&[
            "It keeps the price at which you booked. “At the present fare” means that this price is not known here.",
            "If the company changes the departure, the ticket shows the new value and strikes the old one through. Add it to your calendar again to replace the entry.",
            "A departure that was withdrawn or called off stands first, with the reason and how to reach the company. Any such news is at the top of the search until you select “Got it”.",
            "It stays until the arrival, and for at least six hours after the departure. Without a network it shows when it was last updated.",
        ])],
    },
    Topic {
        id: "book-unknown",
        title: "Without a connection",
        blocks: &[
            Block::Text(
                "A booking that cannot be sent or gets no response waits. It is finished as soon as that is possible, even after a reload, and the page tells you how it ended.",
            ),
            Block::Text(
                "If you change your mind, select “Stop booking”. Nothing more is sent, and the page tells you if a seat had been booked already.",
            ),
        ],
    },
    Topic {
        id: "book-cancel",
        title: "Cancel a trip",
        blocks: &[Block::Text(
            "Under “My trips”, select “Cancel” for one seat or all of them, and confirm: they become available to everyone. Some older servers do not support cancelling; in that case, contact your administrator.",
        )],
    },
];

const PROVIDE: &[Topic] = &[
    Topic {
        id: "provide-vehicle",
        title: "Create and publish a departure",
        blocks: &[
            Block::Steps(&[
                "Select “New departure” and enter the route, the day and time, the price and the number of seats (1 to 80).",
                "Save it. The seats are created with it.",
                "Select “Publish” to open the seats for booking. Above the list, “Publish them together” does that for several drafts.",
            ]),
            Block::Text(
                "“Duplicate” and “Repeat”, in the menu of a row, create the same departure again, for example every Friday. “Repeat” skips the days that have it already, and names them. If the page is reloaded before you save, your input is restored.",
            ),
        ],
    },
    Topic {
        id: "provide-bookings",
        title: "Find a departure and see who travels",
        blocks: &[
            Block::Text(
                "The next departures come first, twenty on a page, and past ones last. Search by town, name or plate, choose a day, or select “Past”. The search also finds a passenger by name, reference or phone.",
            ),
            Block::Text(
                "Select a departure to open its passengers by seat, with name and phone number. You can print the list, with boxes to tick at the door, and cancel a reservation. The traveller sees it under “My trips”, but receives no message.",
            ),
        ],
    },
    Topic {
        id: "provide-change",
        title: "Edit, unpublish, call off or delete a departure",
        blocks: &[Block::List(&[
            "When you move a departure, its arrival follows. Before a new place or time is saved, the page says how many passengers it concerns. A new price applies only to later reservations. You cannot reduce the number of seats if that would remove a booked seat.",
            "When you unpublish a departure, its existing reservations remain valid.",
            "“Call off” ends the sale and cancels every seat. Passengers read your reason on their tickets, unless the page says that the server does not pass it on. If it is interrupted, select “Finish calling off” above the list, or call the departure off again.",
            "A departure with booked seats cannot be deleted. Call it off first.",
        ])],
    },
];

const OPERATE: &[Topic] = &[
    Topic {
        id: "operate-look",
        title: "Cluster status at a glance",
        blocks: &[
            Block::Text(
                "“Overview” begins with one sentence: what is the matter, what it means for bookings, and what to do. The indicator at the top of every page and the title of the browser tab say the same in short. Select the indicator to open the list of nodes and switch to another one.",
            ),
            Block::Text(
                "Below are the nodes, the latest incidents and the bookings of the last hour. All incidents and the event log are a click away.",
            ),
            Block::Text(
                "Select the name of a node to open its page: latency, health checks, real traffic, its report on the other nodes, and its events. “Why this node?” lists the candidates for the next request, with the reason for each position.",
            ),
        ],
    },
    Topic {
        id: "operate-states",
        title: "Node states",
        blocks: &[
            Block::Text("The row of a node names every problem that it has."),
            Block::Terms(&[
                ("Healthy", "The node answers, and has no problem."),
                (
                    "Not responding normally",
                    "It has just failed to answer, or answers only some requests. It is being checked.",
                ),
                ("Down", "It refuses connections or stays silent. Start it, or restart it if it hangs."),
                (
                    "Unreachable",
                    "The other nodes reach it, or a firewall forbids its checks. Check the network on the way to it; do not restart it.",
                ),
                (
                    "Cut off from the majority",
                    "It answers, but has lost the other nodes. Check the network between them.",
                ),
                (
                    "Entries behind, fails requests, slow, unstable",
                    "It runs, but cannot be counted on. Read its log, and check its disk and its load.",
                ),
                (
                    "Coming back",
                    "It works again, and is observed for 5 to 30 seconds, or longer after relapses, before requests return to it.",
                ),
            ]),
            Block::Text(
                "The event log shows how this browser treats a node: “suspect” after one failure, “failed” when a health check has confirmed it, “probing” until two checks have succeeded, and “recovering” while it is observed.",
            ),
        ],
    },
    Topic {
        id: "operate-vcube",
        title: "How the nodes monitor each other",
        blocks: &[
            Block::Text(
                "A cluster consists of several computers, its nodes, which keep the same reservations. To continue when one of them fails, each node has to know which of the others work. Three nodes can simply check each other all the time. With eight nodes this would take 56 checks a second, with sixteen 240.",
            ),
            Block::Text(
                "VCube shares this work. Think of the nodes as the corners of a cube: each node checks a few neighbours once a second and learns from them about the rest. Eight nodes need only 24 checks, and all of them know about a failure after three rounds at most. A node that misses three checks in a row counts as failed.",
            ),
            Block::Text(
                "VCube only detects which nodes work. Raft decides what is booked. The pages use these terms for it:",
            ),
            Block::Terms(&[
                (
                    "Leader",
                    "The node that puts the reservations in order. When it fails, the others elect a new leader within a second or two.",
                ),
                (
                    "Term",
                    "The number of the election. Of two nodes that claim to be the leader, the one with the higher term is right.",
                ),
                (
                    "Quorum",
                    "More than half of all nodes: two of three, three of five. Without a quorum, reservations wait, so that no seat is ever booked twice.",
                ),
                ("Log", "The list of all decisions. A node whose log lags is catching up."),
            ]),
        ],
    },
    Topic {
        id: "operate-reach",
        title: "Cluster connectivity",
        blocks: &[
            Block::Text(
                "“Cluster” asks every node once a second how it sees the others, and compares the reports. Read the page from top to bottom: the diagnosis, the reports behind it, and which node checks which.",
            ),
            Block::Terms(&[
                (
                    "Diagnosis",
                    "Sums up the situation and says how many more failures the cluster can tolerate. Without a quorum, no seat can be booked.",
                ),
                (
                    "Connectivity matrix",
                    "Each row shows how one node sees the others: a red cell in the row of node 0, under node 2, means that node 0 cannot reach node 2. The first row is this browser. Dashed states are outdated and do not count.",
                ),
                (
                    "Checks between nodes",
                    "Each arrow is a check that is made right now. When a node fails, the checks of its neighbours are redistributed.",
                ),
                (
                    "One-way link failure",
                    "One node cannot reach another, but other nodes can. Check the network between these two nodes, not the nodes themselves.",
                ),
                (
                    "Network partition",
                    "The nodes are split into groups that cannot reach each other. The group with the majority keeps working; the others accept no reservations and catch up afterwards.",
                ),
                (
                    "Transfer leadership",
                    "Makes another node the leader. The page explains the effect beforehand and shows how long the change took.",
                ),
            ]),
        ],
    },
    Topic {
        id: "operate-touch",
        title: "Before you stop or upgrade a node",
        blocks: &[Block::Steps(&[
            "Open “Cluster” and go through the checklist. It shows what was measured and, for each check that does not pass, what to do. You can print it on one page.",
            "In the list of nodes, select “Take out of service…” in the row of the node, and confirm. With a backend that lacks this feature, write the line that the dialog shows into config.json.",
            "Wait until the row says “safe to stop”.",
            "Stop the node, do your maintenance, start it again, and wait until the row says “safe to stop” again.",
            "Select “Return to service”, and wait until the row no longer says “returning” before you continue with the next node.",
        ])],
    },
    Topic {
        id: "operate-levers",
        title: "Actions on nodes",
        blocks: &[Block::Terms(&[
            (
                "Use",
                "Makes the node the preferred one of this browser, immediately. Other people’s pages stay where they are. “Undo” reverts this. If the node is not healthy, a dialog shows its state and the effect first.",
            ),
            (
                "Take out of service",
                "Makes everybody’s pages leave the node. It still serves if no other node is left, and its absence raises no alert. This is refused if the other nodes are no majority.",
            ),
            ("Back to automatic", "Clears the preferred node."),
            ("Test", "Runs a health check now and shows the result."),
            (
                "Reset",
                "Clears the failures that this browser has counted for the node, and checks it again. It repairs nothing. For all nodes, this is possible every five seconds.",
            ),
            (
                "Pin this node",
                "For troubleshooting, on the page of the node: all requests from this tab go to this node, without failover, for up to ten minutes. A banner reminds you and lets you unpin it.",
            ),
        ])],
    },
    Topic {
        id: "operate-journal",
        title: "Event log and alerts",
        blocks: &[
            Block::Text(
                "The event log shows which nodes failed and why, where requests went, how long they waited, and which changes were made manually. It keeps the last 512 events since the page was opened. You can filter it and export it as JSON, without tokens.",
            ),
            Block::Text(
                "If you turn on alerts, this browser notifies you when a node fails, when the cluster becomes unavailable, and when everything has recovered. This also works while the page is hidden: a single tab then checks the cluster once a minute. When the session ends, a last notification says that alerts have stopped; a closed browser cannot say so. Each alert says how many more failures the cluster can tolerate. In the settings you choose how long a failure must last before it is reported, and your quiet hours.",
            ),
        ],
    },
    Topic {
        id: "operate-when",
        title: "Troubleshooting",
        blocks: &[Block::Terms(&[
            (
                "A node has failed",
                "This is not urgent: the other nodes serve requests. Open the page of the node and run the diagnosis, which tells a node that is down from a CORS problem. Restart the node or correct its headers; it is used again automatically.",
            ),
            (
                "Health checks succeed, but requests fail",
                "Failover trusts the requests. Check the logs and the disk of the node, and that it allows OPTIONS requests.",
            ),
            (
                "“No quorum”",
                "Fewer than a majority of the nodes can reach each other: reads continue, writes wait. Restore the nodes or the network between them.",
            ),
            (
                "A node keeps failing and recovering",
                "It is avoided for longer each time. Find the cause before you reset the node.",
            ),
            (
                "“Other cluster”",
                "The node responds but belongs to another cluster than the one this page uses, so it receives no requests. Correct its address, or select “Use this cluster” if the cluster has been recreated.",
            ),
            (
                "“Same node as …, counted once”",
                "Two addresses in the list lead to the same node, so there is less redundancy than it seems. Correct the list.",
            ),
            (
                "No node is responding",
                "The banner shows the cause for each node. If your own device is offline, the banner says so.",
            ),
            ("A node has to be stopped", "Follow the steps under “Before you stop or upgrade a node”."),
        ])],
    },
    Topic {
        id: "operate-settings",
        title: "Settings",
        blocks: &[Block::Text(
            "You can add, remove and reorder nodes; changes apply immediately. A node is tested before it is added, and a dialog reminds you that it will receive your session token. Timeouts apply immediately too, and are under “Advanced”. Your settings are saved in this browser and override config.json. You can reset, export and import them; an import shows the changes and asks for confirmation first.",
        )],
    },
];

const RESEARCH: &[Topic] = &[
    Topic {
        id: "research-live",
        title: "Live demo",
        blocks: &[Block::Text(
            "“Live” shows what the cluster measures right now: causal delivery and consensus, fault tolerance, hot producers, and access by role. Each figure says who has counted it; one that has not been measured yet is left out.",
        )],
    },
    Topic {
        id: "research-tests",
        title: "Performance tests",
        blocks: &[
            Block::Steps(&[
                "Set the rate and the duration, or choose a preset, then select “Start test”. Bookings are due at that rate whatever the cluster does, and each is timed from when it was due.",
                "To learn what a failure costs, stop a node while the test runs. Leave the node that runs it, which the page names: without it, the test is cut short and claims nothing.",
                "Read the sentence. The longest pause is the time in which no booking was made; the charts show it beside the failures and the changes of leader. You can stop a test at any time.",
            ]),
            Block::Text(
                "The history is saved in this browser. You can name tests, compare two, and export them as JSON or CSV, also second by second. In the CSV, the figures of the page begin at the column “requested”; the times and the throughput before it are over one reading a second, and include cancellations. “Research” judges its objectives by the last test. With a server that reports only averages, pauses are not measured.",
            ),
        ],
    },
    Topic {
        id: "research-charts",
        title: "Reading a chart",
        blocks: &[Block::List(&[
            "Point at the chart or use the arrow keys to read a value. Home and End go to the first and the last one.",
            "“Table” shows the same values as numbers.",
            "A gap in a line means that nothing was measured at that time.",
        ])],
    },
];
