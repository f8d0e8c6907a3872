"""The manual's first example, with the package as pip installs it."""

import re
import subprocess
import sys

from support import PACKAGE, PATIENCE


def test_the_first_example_runs_from_an_installed_package(project):
    site = project.folder / "site"
    options = "--quiet --no-index --no-deps --no-build-isolation --disable-pip-version-check"
    subprocess.run([sys.executable, "-m", "pip", "install", *options.split(), "--target", site, PACKAGE], check=True)
    page = (PACKAGE.parent / "docs/python.md").read_text(encoding="utf-8")
    module, caller = re.findall(r"```python\n(.*?)```", page, re.DOTALL)[:2]
    (project.folder / "shop.py").write_text(module.replace('App("shop")', f'App("{project.name}")'))
    project.worker("--slots", "1", target="shop:app", PYTHONPATH=str(site))

    assert project.start("-c", caller, PYTHONPATH=str(site)).wait(PATIENCE) == 0

    assert (site / "dkron/py.typed").exists()
    assert re.search(r"# (\{.*})", caller)[1] in project.log.read_text()
