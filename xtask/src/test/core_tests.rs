//! The page tests that run in every browser engine: Chromium, Firefox and WebKitGTK.

/// `cargo xtask test` runs these in Firefox and WebKitGTK: they use fetch, streams, locks and channels.
pub const FIRST: [&str; 3] = [
    "booking::a_booking_goes_on_when_the_leader_is_killed_under_it",
    "sessions::a_new_tab_is_signed_in_while_one_lives_and_signing_out_ends_both",
    "failover::streams::the_live_page_goes_on_when_the_node_of_its_streams_is_killed",
];

/// `--long` adds these, so that there is a test for each area in which engines differ.
pub const SECOND: [&str; 3] = [
    "failover::a_read_survives_every_way_in_which_a_node_can_misbehave",
    "operator::with_every_node_down_the_page_says_so_and_goes_on_when_one_is_back",
    "interface::accessibility::an_operator_without_a_mouse_signs_in_switches_undoes_resets_and_signs_out",
];

/// The others, which only `cargo xtask test --engines` runs.
const REST: [&str; 24] = [
    "interface::accessibility::no_page_runs_off_a_screen_of_320_px",
    "interface::accessibility::the_administration_has_no_violation_in_any_state",
    "interface::accessibility::the_booking_page_has_no_violation",
    "interface::accessibility::the_pages_of_everybody_have_no_violation",
    "booking::a_booking_goes_on_when_the_leader_hangs",
    "booking::a_booking_that_a_reload_interrupted_ends_in_one_sentence",
    "booking::a_seat_is_booked_shown_and_cancelled",
    "interface::display::back_and_forward_lead_to_a_page_that_goes_on",
    "failover::facts::a_request_whose_connection_is_refused_or_cut_ends_at_once_with_an_error",
    "failover::facts::an_aborted_request_ends_at_once_and_gives_its_connection_back",
    "failover::facts::an_answer_is_read_as_it_comes",
    "failover::facts::permission_to_send_headers_to_an_address_is_kept",
    "failover::facts::tabs_have_locks_and_a_channel_between_them",
    "failover::a_call_taken_back_blames_nobody_and_leaves_nothing_behind",
    "failover::fifty_reads_caught_on_a_dying_node_all_move_and_no_healthy_node_is_blamed",
    "failover::no_read_fails_when_the_node_in_use_is_killed_stopped_and_comes_back",
    "failover::hidden::a_hidden_page_sends_no_health_checks_and_one_round_when_it_is_shown_again",
    "research::lab::a_scenario_comes_to_the_same_journal_as_natively",
    "operator::a_reset_clears_failures_and_a_second_one_at_once_is_refused",
    "operator::a_switch_by_hand_takes_two_clicks_holds_over_a_reload_and_can_be_undone",
    "operator::an_operator_sees_a_killed_node_fail_and_come_back",
    "failover::streams::a_stream_goes_on_when_its_node_hangs_and_every_booking_is_told_once",
    "failover::streams::a_stream_goes_on_when_its_node_is_killed_and_every_booking_is_told_once",
    "failover::streams::the_live_page_goes_on_when_the_node_of_its_streams_hangs",
];

/// `--engines` runs these too, except in the browser of WebKitGTK, which saves no passwords.
pub const WITH_SAVED_PASSWORD: [&str; 1] = ["sessions::saved_password::a_saved_password_signs_nobody_out"];

/// Returns the names of all of these tests.
pub fn all() -> Vec<&'static str> {
    FIRST.into_iter().chain(SECOND).chain(REST).chain(WITH_SAVED_PASSWORD).collect()
}
