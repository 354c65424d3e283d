//! The layers below [`Client`](crate::Client), under the names by which the VCube-Raft frontend has offered them.
#![allow(missing_docs, deprecated)]

pub mod address {
    pub use crate::address::{UrlProblem, at, host_of, is_origin, node_url, path_segment};
}

pub mod answer {
    use super::transport::Response;
    use crate::{ApiError, vcube};

    pub use crate::vcube::answer::{ORIGIN_NOT_ALLOWED, about_field, json};

    pub fn refusal(response: &Response) -> Option<ApiError> {
        vcube::refusal(&response.into())
    }

    pub fn stands_in_for_node(response: &Response) -> bool {
        vcube::stands_in_for_node(&response.into())
    }
}

#[cfg(feature = "browser")]
pub mod browser {
    pub use crate::browser::{
        AbortOnDrop, Fetch, Page, Reach, SessionStore, fetched, follow_network, local_network, pause, reach, stream,
        test_node, whole_body,
    };

    crate::compat::transport::earlier_transport!(Fetch, |fetch| fetch);
}

pub mod decode {
    pub use crate::vcube::decode::{DecodeError, from_text, from_value};
}

pub mod drill {
    use std::rc::Rc;

    use super::transport::{Runtime, Transport};
    use crate::compat::transport::{FromEarlier, earlier_transport};
    use crate::drill::DrillTransport;

    pub use crate::drill::{Drill, DrillError, DrillImpact, DrillKind, Drills, Observation};

    /// A transport that simulates the failures of the active drills.
    pub struct FaultInjectingTransport(DrillTransport);

    impl FaultInjectingTransport {
        pub fn new(transport: Rc<dyn Transport>, drills: Rc<Drills>, runtime: Rc<dyn Runtime>) -> Self {
            Self(DrillTransport { transport: Rc::new(FromEarlier(transport)), drills, runtime })
        }
    }

    earlier_transport!(FaultInjectingTransport, |transport| &transport.0);
}

pub mod driver {
    pub use crate::compat::calls::{Delivered, Failed};
    pub use crate::driver::{Caller, Driver, HeaderRules, Identity, Subscription, is_for};
    pub use crate::extra_headers::is_header_value;
}

pub mod error {
    pub use crate::vcube::error::ApiError;
}

pub mod extra_headers {
    pub use crate::extra_headers::{ExtraHeaders, HeaderProblem};
}

pub mod lenient {
    pub use crate::vcube::lenient::{Lenient, described, or_default, or_none, parse};
}

pub mod listening {
    pub use crate::listening::Listening;
}

pub mod long_list {
    pub use crate::vcube::long_list::LongList;
}

pub mod pending {
    pub use crate::pending::{PendingWrite, PendingWrites, WriteStore};
}

pub mod request {
    pub use crate::compat::request::{Access, ApiRequest, Expected, Repeat};
}

pub mod retry_after {
    pub use crate::retry_after::parse;
}

pub mod sse {
    pub use crate::sse::{
        Backoff, GAP, HEARTBEAT, Item, MAX_SILENCE, Novelty, Parser, Resume, SILENCE, Silence, SseEvent,
        is_event_stream, silence, suspicious_after,
    };
}

pub mod stream_route {
    pub use crate::stream_route::{ASKED_AGAIN, FIRST_BYTE, Head, StreamRoute};
}

pub mod transport {
    pub use crate::compat::transport::{
        Body, Cache, Method, REDIRECTED, Request, Response, Runtime, Transport, TransportError,
    };
}

pub mod trial {
    use failover::{Duration, NodeUrl};

    use super::transport::{Request, Runtime, Transport};
    use crate::http;

    pub use crate::trial::NodeTest;

    pub async fn test_node(
        transport: &dyn Transport,
        runtime: &dyn Runtime,
        url: &NodeUrl,
        timeout: Duration,
    ) -> NodeTest {
        let sending = transport.send(Request::health(url.as_str()));
        crate::trial::judge(Box::pin(async { Ok(http::Response::from(&sending.await?)) }), runtime, timeout).await
    }
}
