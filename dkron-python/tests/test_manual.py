"""The package as pip installs it, and the manual's first example."""

import ast
import graphlib
import re
import subprocess
import sys

from support import PACKAGE, PATIENCE


def test_the_first_example_runs_from_an_installed_package(project):
    site = project.folder / "site"
    options = "--quiet --no-index --no-deps --no-build-isolation --disable-pip-version-check"
    subprocess.run([sys.executable, "-m", "pip", "install", *options.split(), "--target", site, PACKAGE], check=True)
    page = (PACKAGE.parent / "docs/4-applications/python.md").read_text(encoding="utf-8")
    module, caller = re.findall(r"```python\n(.*?)```", page, re.DOTALL)[:2]
    (project.folder / "shop.py").write_text(module.replace('App("shop")', f'App("{project.name}")'))
    project.worker("--slots", "1", target="shop:app", PYTHONPATH=str(site))

    assert project.start("-c", caller, PYTHONPATH=str(site)).wait(PATIENCE) == 0

    assert (site / "dkron/py.typed").exists() and (site / "dkron/django/migrations/0001_initial.py").exists()
    assert re.search(r"# (\{.*})", caller)[1] in project.log.read_text()


def test_no_module_imports_itself_through_others():
    """Imports within functions, and those for the type checker, count too."""
    files = {}
    for file in (PACKAGE / "src").rglob("*.py"):
        files[".".join(file.relative_to(PACKAGE / "src").with_suffix("").parts).removesuffix(".__init__")] = file
    imports = {module: set() for module in files}
    for module, file in files.items():
        for node in ast.walk(ast.parse(file.read_text())):
            if isinstance(node, ast.Import):
                imports[module] |= {each.name for each in node.names}
            elif isinstance(node, ast.ImportFrom):
                imports[module] |= {node.module, *(f"{node.module}.{each.name}" for each in node.names)}

    assert "dkron._app" in imports["dkron"]
    graphlib.TopologicalSorter(imports).prepare()
