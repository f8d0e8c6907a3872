"""The project of DjangoOutageIT. All that concerns Dkron has its default."""

import os

HOST, PORT = os.environ["POSTGRES"].split(":")
SECRET_KEY = "test"
INSTALLED_APPS = ["shop", "dkron.django"]
DATABASES = {
    "default": {"ENGINE": "django.db.backends.postgresql", "HOST": HOST, "PORT": PORT, "NAME": "dkron", "USER": "dkron"}
}
TASKS = {"default": {"BACKEND": "dkron.django.backends.DkronBackend", "OPTIONS": {"app": "shop"}}}
