"""SQLAlchemy's compliance suite for dialects, run with its own dialect for MySQL."""

from sqlalchemy.testing.suite import *  # noqa: F403
