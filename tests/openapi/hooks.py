"""Gives each generated request its own idempotency key: a node refuses a key that belongs to another request."""

import uuid

import schemathesis


@schemathesis.hook
def before_call(context, case, kwargs):
    # An invalid key stays, so that its rejection is tested.
    if 1 <= len(str((case.headers or {}).get("Idempotency-Key", ""))) <= 200:
        case.headers["Idempotency-Key"] = uuid.uuid4().hex
