//! What [`crate::internal`] has only for earlier releases.
#![allow(missing_docs, deprecated)]

#[cfg(feature = "browser")]
crate::compat::transport::earlier_transport!(crate::browser::Fetch, |fetch| fetch);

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

    use crate::compat::transport::{FromEarlier, earlier_transport};
    use crate::compat::transport::{Runtime, Transport};
    use crate::drill::{DrillTransport, Drills};

    /// A transport that simulates the failures of the active drills.
    pub struct FaultInjectingTransport(DrillTransport);

    impl FaultInjectingTransport {
        pub fn new(transport: Rc<dyn Transport>, drills: Rc<Drills>, runtime: Rc<dyn Runtime>) -> Self {
            Self(DrillTransport { transport: Rc::new(FromEarlier(transport)), drills, runtime })
        }
    }

    earlier_transport!(FaultInjectingTransport, |transport| &transport.0);
}

pub mod trial {
    use failover::{Duration, NodeUrl};

    use crate::compat::transport::{Request, Runtime, Transport};
    use crate::http;
    use crate::trial::NodeTest;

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
