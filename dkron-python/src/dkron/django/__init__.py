"""Dkron in a Django project. Only this package needs Django. The manual's page is docs/4-applications/django.md."""

from dkron.django._app import DjangoApp

__all__ = ["DjangoApp"]
