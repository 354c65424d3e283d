//! The items that [`crate::internal`] offers only for the sake of earlier releases.
#![allow(missing_docs, deprecated)]

#[cfg(feature = "browser")]
crate::compat::transport::impl_legacy_transport!(crate::browser::Fetch, |fetch| fetch);

pub mod answer {
    use crate::compat::transport::Response;
    use crate::{ApiError, vcube};

    pub fn refusal(response: &Response) -> Option<ApiError> {
        vcube::refusal(&response.into())
    }

    pub fn stands_in_for_node(response: &Response) -> bool {
        vcube::stands_in_for_node(&response.into())
    }
}

pub mod drill {
    use std::rc::Rc;

    use crate::compat::transport::{LegacyTransport, impl_legacy_transport};
    use crate::compat::transport::{Runtime, Transport};
    use crate::drill::{DrillTransport, Drills};

    /// A transport that simulates the failures of the active drills.
    pub struct FaultInjectingTransport(DrillTransport);

    impl FaultInjectingTransport {
        pub fn new(transport: Rc<dyn Transport>, drills: Rc<Drills>, runtime: Rc<dyn Runtime>) -> Self {
            Self(DrillTransport { transport: Rc::new(LegacyTransport(transport)), drills, runtime })
        }
    }

    impl_legacy_transport!(FaultInjectingTransport, |transport| &transport.0);
}

pub mod trial {
    use failover::{Duration, NodeUrl};

    use crate::compat::transport::{Request, Runtime, Transport};
    use crate::http;
    use crate::node_test::NodeTest;

    pub async fn test_node(
        transport: &dyn Transport,
        runtime: &dyn Runtime,
        url: &NodeUrl,
        timeout: Duration,
    ) -> NodeTest {
        let sending = transport.send(Request::health(url.as_str()));
        let response = Box::pin(async { Ok(http::Response::from(&sending.await?)) });
        crate::node_test::evaluate(response, runtime, timeout).await
    }
}
