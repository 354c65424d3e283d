//! The journeys: the page tests of the short run, in Chromium with real nodes.
//!
//! Each costs every run about three seconds, so add one only for what no other journey and no native test shows. A journey
//! may not need axe-core, a release build or a machine of its own.

/// What is shown, and the names of the tests that show it.
type Journeys = &'static [(&'static str, &'static [&'static str])];

/// What `api_service` and `NodesMonitor` are there for.
const OF_THE_FAILOVER: Journeys = &[
    ("a request has a timeout", &["failover::a_call_of_a_script_has_a_timeout_of_its_own"]),
    (
        "a request moves to another node",
        &[
            "failover::no_read_fails_when_the_node_in_use_is_killed_stopped_and_comes_back",
            "operator::an_operator_sees_a_killed_node_fail_and_come_back",
        ],
    ),
    (
        "the monitor checks every 10 s",
        &[
            "operator::calm::the_monitor_checks_every_node_every_ten_seconds",
            "operator::auto_refresh_can_be_turned_off_and_stays_off_over_a_reload",
        ],
    ),
    (
        "an administrator switches nodes",
        &[
            "operator::a_switch_by_hand_takes_two_clicks_holds_over_a_reload_and_can_be_undone",
            "operator::a_switch_to_a_failed_node_shows_the_evidence_and_asks_first",
        ],
    ),
    ("an administrator resets failures", &["operator::a_reset_clears_failures_and_a_second_one_at_once_is_refused"]),
];

/// `tests/architecture.rs` checks that every page of the route table is here.
pub const OF_PAGES: Journeys = &[
    (
        "/login",
        &[
            "interface::bad_input::a_wrong_password_says_so_and_keeps_the_address",
            "interface::routes::a_login_leads_back_to_addresses_of_this_site_alone_and_keeps_their_query",
            "sessions::a_new_tab_is_signed_in_while_one_lives_and_signing_out_ends_both",
            "sessions::first_frame::what_is_typed_and_sent_before_the_application_runs_signs_in",
            "booking::tickets::what_is_kept_is_one_travellers_and_is_gone_at_sign_out",
        ],
    ),
    (
        "/user",
        &[
            "booking::a_seat_is_booked_shown_and_cancelled",
            "booking::departures::departures_are_searched_and_sorted_and_the_url_keeps_it_over_a_choice_and_a_reload",
            "booking::several_seats::three_seats_are_booked_by_a_call_each_and_leave_the_url",
            "booking::departures::a_departure_of_the_past_is_not_listed_and_cannot_be_booked",
            "interface::accessibility::a_traveller_without_a_mouse_goes_from_a_departure_straight_to_its_seats_and_books",
        ],
    ),
    ("/departures", &["booking::visitors::a_visitor_chooses_seats_registers_books_them_and_is_offered_the_way_back"]),
    (
        "/trips",
        &[
            "booking::trips::a_trip_is_one_ticket_that_goes_into_the_calendar_and_loses_one_seat_or_all",
            "booking::trips::a_change_by_the_provider_is_said_until_it_is_seen",
            "booking::tickets::a_past_trip_can_be_opened",
        ],
    ),
    (
        "/provider",
        &[
            "provider::a_vehicle_is_made_once_when_the_leader_is_killed_under_it_and_then_published_and_deleted",
            "provider::a_departure_is_repeated_every_week",
            "provider::refusals::a_change_that_is_refused_or_not_confirmed_is_said_and_can_be_finished",
            "provider::the_passenger_list_names_those_on_board_by_seat",
            "provider::day::a_passenger_is_found_and_the_list_is_printed_with_boxes_to_tick",
            "provider::departures::a_departure_is_called_off_although_the_leader_is_killed_under_it",
            "provider::departures::departures_come_a_page_at_a_time_and_a_search_and_a_link_find_any_of_them",
        ],
    ),
    (
        "/admin",
        &[
            "operator::rehearsal::whatever_happens_to_the_nodes_the_page_says_one_thing",
            "operator::maintenance::quiet_hours_follow_the_clock_of_the_operator",
            "operator::maintenance::before_an_older_backend_the_page_shows_the_line_for_the_file_and_follows_it",
            "operator::maintenance::the_leader_is_restarted_without_an_alert_and_with_one_entry_that_says_who_did_it",
            "operator::maintenance::a_node_that_the_majority_needs_is_refused_and_is_no_longer_safe_to_stop",
            "interface::header::on_a_phone_the_header_is_one_row_with_the_page_the_node_in_use_and_a_menu_with_the_rest",
        ],
    ),
    (
        "/admin/incidents",
        &[
            "operator::incidents::a_killed_node_is_one_incident_that_stays_over_a_reload_with_its_note_and_ends_when_the_node_is_back",
            "operator::the_journal_tells_the_story_and_is_exported_without_a_token",
        ],
    ),
    (
        "/bookings",
        &[
            "operator::an_administrator_filters_the_reservations_by_status_and_a_link_keeps_the_filter",
            "operator::one_button_refreshes_a_whole_page_and_says_when",
        ],
    ),
    (
        "/nodes/:index",
        &["operator::node_page::an_operator_opens_a_node_by_its_name_and_reads_what_it_thinks_of_the_others"],
    ),
    (
        "/cluster",
        &["operator::cluster_page::three_nodes_that_reach_each_other_agree_and_each_opinion_says_how_it_was_come_by"],
    ),
    ("/live", &["failover::streams::the_live_page_goes_on_when_the_node_of_its_streams_is_killed"]),
    ("/performance", &["research::results::a_result_begins_with_a_sentence_and_a_comparison_with_what_differs"]),
    ("/research", &["failover::one_page_each::the_research_page_keeps_updating_when_its_node_is_killed"]),
    (
        "/settings",
        &[
            "provider::nodes_are_reordered_removed_and_brought_back_and_the_list_outlives_a_reload",
            "sessions::a_settings_file_shows_what_it_changes_and_is_taken_with_a_yes_alone",
        ],
    ),
    ("/guide", &["interface::routes::a_link_to_a_topic_of_the_guide_opens_it_without_an_account"]),
    ("/lab", &["research::lab::an_experiment_is_made_by_keyboard_alone"]),
];

const OF_FAULTS: Journeys = &[
    ("the leader crashes", &["booking::a_booking_goes_on_when_the_leader_is_killed_under_it"]),
    (
        "the list of nodes changes",
        &[
            "deployment::changing_list::in_another_order_the_preference_the_link_and_the_incident_stay_with_their_machines",
            "deployment::changing_list::a_file_with_a_mistake_changes_nothing_and_the_administrator_is_told",
        ],
    ),
    ("the leader hangs", &["booking::a_booking_goes_on_when_the_leader_hangs"]),
    (
        "a node refuses, fails, throttles or garbles",
        &["failover::a_read_survives_every_way_in_which_a_node_can_misbehave"],
    ),
    (
        "a node answers only health checks",
        &["failover::lines::a_node_that_answers_health_checks_only_is_not_healthy_until_it_serves"],
    ),
    ("a node is slow", &["operator::truth::a_slow_leader_and_a_dead_follower_are_two_incidents_and_two_alerts"]),
    ("a node lags", &["booking::outdated::a_stored_ticket_is_not_hidden_by_a_node_that_is_behind"]),
    (
        "a node belongs to another cluster",
        &[
            "operator::identity::a_node_that_names_another_cluster_is_said_to_be_foreign_and_followed_only_when_the_person_says_so",
        ],
    ),
    (
        "a node forbids the origin of the page",
        &["operator::node_page::a_node_that_forbids_the_page_is_told_from_a_dead_one"],
    ),
    (
        "the links between nodes are cut",
        &["operator::cluster_page::a_split_is_named_with_its_sides_within_five_seconds_and_no_old_opinion_stays_green"],
    ),
    (
        "every node is down",
        &[
            "operator::with_every_node_down_the_page_says_so_and_goes_on_when_one_is_back",
            "booking::a_booking_that_waits_in_an_outage_is_sent_while_the_nodes_are_still_recovering",
        ],
    ),
    (
        "a node dies behind a gateway",
        &["deployment::one_origin::a_seat_is_booked_through_vcube_web_although_a_node_dies"],
    ),
    (
        "a gateway dies",
        &["operator::morning::a_colleague_has_the_same_incident_with_one_of_three_gateways_dead_and_can_keep_a_note"],
    ),
    ("the response to a booking is lost", &["booking::a_booking_that_a_reload_interrupted_ends_in_one_sentence"]),
    ("the browser is offline", &["booking::a_booking_made_offline_waits_and_is_made_once_when_the_network_is_back"]),
    ("the browser refuses storage", &["interface::bad_input::storage_that_throws_is_no_error"]),
    ("the clock is set", &["failover::a_step_of_the_wall_clock_fails_nothing_and_blames_nobody"]),
    (
        "the session expires",
        &["booking::a_token_that_expires_under_a_booking_leads_back_to_the_seat_and_books_it_once"],
    ),
    (
        "somebody else takes the seat",
        &["booking::several_seats::of_three_seats_the_one_that_somebody_took_is_named_and_the_others_are_booked"],
    ),
    (
        "the backend lacks the optional features",
        &["backends::older::a_traveller_signs_in_and_books_and_cancels_although_this_backend_can_only_delete"],
    ),
    (
        "config.json is wrong",
        &["interface::bad_input::a_configuration_that_cannot_be_used_says_every_reason_and_never_a_blank_page"],
    ),
];

/// The prefix of the tests of what pages display. They break nothing and wait for nothing, so all of them are journeys.
const OF_VIEWS: &str = "views::";

/// Returns the names of the journeys that are listed here.
pub fn all() -> impl Iterator<Item = &'static str> {
    [OF_THE_FAILOVER, OF_PAGES, OF_FAULTS].into_iter().flatten().flat_map(|(_, names)| names.iter().copied())
}

pub fn contains(name: &str) -> bool {
    name.starts_with(OF_VIEWS) || all().any(|journey| journey == name)
}
