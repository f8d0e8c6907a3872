import os
import secrets

import pytest
from support import Project, Proxy, Server

import dkron


@pytest.fixture(scope="session")
def server():
    if "DKRON_TEST_SERVER" not in os.environ:
        pytest.fail(
            "set DKRON_TEST_SERVER and DKRON_TEST_TOKEN to a server that requires a login, and an admin's token"
        )
    return Server(os.environ["DKRON_TEST_SERVER"], os.environ["DKRON_TEST_TOKEN"])


def new_project(server, folder):
    project = Project(server, f"py{secrets.token_hex(4)}", folder)
    project.app = dkron.App(project.name, servers=server.url, token=project.token)
    yield project
    project.close()


@pytest.fixture
def project(server, tmp_path):
    yield from new_project(server, tmp_path)


@pytest.fixture(scope="session")
def shared(server, tmp_path_factory):
    """One worker for all tests that leave it running."""
    for project in new_project(server, tmp_path_factory.mktemp("shared")):
        assert project.worker("--slots", "3").poll() is None
        yield project


@pytest.fixture
def proxy(server):
    with Proxy(server) as running:
        yield running
