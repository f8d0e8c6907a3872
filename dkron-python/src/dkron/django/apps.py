"""The installed app `dkron.django`, which has the outbox's table and the worker's command."""

from django.apps import AppConfig


class DkronConfig(AppConfig):
    name = "dkron.django"
    label = "dkron"
    verbose_name = "Dkron"
