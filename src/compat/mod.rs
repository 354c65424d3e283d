//! The names of earlier releases, which programs may still use. Each module here is re-exported, hidden from the documentation,
//! by the module of the same name. The application itself uses none of them.

pub mod api_service;
pub mod hooks;

use crate::browser::channel::Channel;
use crate::situation::opinion::OpinionMatrix;
use crate::situation::store::SituationStore;

pub mod root {
    pub use crate::browser::{channel, first_frame, lock, storage};
}

pub mod components {
    pub use crate::booking::{orders, reservations, seats, trips};

    pub mod seat_labels {
        pub use crate::booking::older_backend::seat_labels::SeatLabels;
        pub use crate::data::AT_A_TIME;
    }
}

pub mod situation {
    pub use crate::store::cluster::{Leader, Overview, Standing};
}

pub mod store {
    pub use crate::incidents::{alert_rules, alerts, store as incidents};
    pub use crate::session::{self, absence, early_draft, handover};
    pub use crate::situation::store as situation;
}

pub mod words {
    pub use crate::situation::words as situation;
}

#[doc(hidden)]
impl Channel {
    pub fn say(&self, text: &str) {
        self.post(text);
    }
}

#[doc(hidden)]
impl SituationStore {
    pub fn hear(self, matrix: Option<OpinionMatrix>) {
        self.set_reports(matrix);
    }
}
