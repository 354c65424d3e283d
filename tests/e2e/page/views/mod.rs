//! What each page displays and what its controls do, while the cluster is well. All these tests belong to the short run.

mod bookings;
mod cluster;
mod frame;
mod monitor;
mod provider;
mod research;
mod settings;
mod traveller;
