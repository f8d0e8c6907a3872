"""The installed app `dkron.django`, which has the outbox's table and the worker's command."""

from django.apps import AppConfig
from django.db.backends.base.base import BaseDatabaseWrapper
from django.db.backends.signals import connection_created


class DkronConfig(AppConfig):
    name = "dkron.django"
    label = "dkron"
    verbose_name = "Dkron"

    def ready(self) -> None:
        connection_created.connect(_lock_sqlite_at_begin)


def _lock_sqlite_at_begin(connection: BaseDatabaseWrapper, **_: object) -> None:
    """By default, a transaction that reads and then writes fails at once if the relay writes in between."""
    has_outbox = "SELECT 1 FROM sqlite_master WHERE name = 'dkron_outbox'"
    is_default = connection.vendor == "sqlite" and "transaction_mode" not in connection.settings_dict["OPTIONS"]
    if is_default and connection.connection.execute(has_outbox).fetchall():
        connection.transaction_mode = "IMMEDIATE"  # type: ignore[attr-defined]  # only SQLite's has it
