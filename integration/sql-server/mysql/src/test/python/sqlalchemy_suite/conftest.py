"""Loads SQLAlchemy's test plugin, and marks the expected failures."""

import re

import pytest

pytest.register_assert_rewrite("sqlalchemy.testing.assertions")

from sqlalchemy.testing.plugin.pytestplugin import *  # noqa: E402, F403


@pytest.fixture(autouse=True)
def expected_failures(request):
    from server_requirements import EXPECTED_FAILURES  # Importable only after the plugin has started.

    for pattern, reason in EXPECTED_FAILURES.items():
        if re.search(pattern, request.node.nodeid):
            request.applymarker(pytest.mark.xfail(reason=reason, strict=True))
