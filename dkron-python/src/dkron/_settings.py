"""How to reach the servers and the workspaces."""

import os
import re
import sys
from collections.abc import Sequence
from dataclasses import dataclass, field
from pathlib import Path


@dataclass(frozen=True)
class Settings:
    servers: Sequence[str]
    token: str = field(default="", repr=False)
    ca_file: str = ""
    version: str = ""
    workspace_volume: str = ""
    workspace_dir: str = ""

    @staticmethod
    def resolve(
        servers: str | Sequence[str], token: str, ca_file: str, version: str, workspace_volume: str, workspace_dir: str
    ) -> Settings:
        """Takes what is empty from the environment. Raises ValueError for a wrong value."""
        given = servers or os.environ.get("DKRON_SERVERS") or "http://127.0.0.1:8080"
        addresses = [each.strip().rstrip("/") for each in (given.split(",") if isinstance(given, str) else given)]
        if not all(re.fullmatch(r"https?://[^\s/?#@]+(/[^\s?#]*)?", address) for address in addresses):
            raise ValueError("DKRON_SERVERS: each must be an address such as http://dkron-1:8080, without a login")
        token = (token or os.environ.get("DKRON_TOKEN") or _read_token_file()).strip()
        if not re.fullmatch(r"[\x21-\x7e]*", token):
            raise ValueError("DKRON_TOKEN: must be one word of printable ASCII characters")
        ca_file = ca_file or os.environ.get("DKRON_TRUSTED_CA_FILE", "")
        volume = workspace_volume or os.environ.get("DKRON_WORKSPACE_VOLUME", "")
        folder = workspace_dir or os.environ.get("DKRON_WORKSPACE_DIR", "")
        version = version or os.environ.get("DKRON_VERSION", "")
        return Settings(addresses, token, ca_file, version, volume, folder and os.path.abspath(folder))


def is_always_inline() -> bool:
    """Django's setting counts for every application of its process, also for one that knows nothing of Django."""
    django = sys.modules.get("django.conf")
    if django is not None and (django.settings.configured or "DJANGO_SETTINGS_MODULE" in os.environ):
        setting = getattr(django.settings, "DKRON_INLINE", False)
        if not isinstance(setting, bool):
            raise ValueError(f"DKRON_INLINE: must be True or False, not {setting!r}")
        if setting:
            return True
    value = os.environ.get("DKRON_INLINE", "")
    if value.lower() not in ("", "0", "false", "1", "true"):
        raise ValueError(f"DKRON_INLINE: must be true or false, not {value!r}")
    return value.lower() in ("1", "true")


def _read_token_file() -> str:
    name = os.environ.get("DKRON_TOKEN_FILE")
    try:
        return Path(name).read_text(encoding="utf-8-sig") if name else ""
    except (OSError, UnicodeError) as error:
        raise ValueError(f"DKRON_TOKEN_FILE: {name} cannot be read as text in UTF-8: {error}") from error
