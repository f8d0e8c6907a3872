"""Runs the steps of a pipeline one after the other, for the inline mode."""

import graphlib
import json
import tempfile
from collections.abc import Callable
from pathlib import Path
from typing import Any

from dkron._codec import result_of, values_of
from dkron._declarations import full_name, parents_of
from dkron._errors import DkronError
from dkron._functions import Job
from dkron._outcomes import Outcome, failed
from dkron._pipelines import Pipeline, Step
from dkron._values import Json

# Runs a function with its retries, for a grant and in a workspace.
type Attempts = Callable[[Job[..., Any], Json, Path | None], tuple[Outcome, int]]

# Only a server decides about branches. A second set of these rules here could disagree with it.
_BRANCHING = ("when", "join", "allow_failure")


class InlineChainRun:
    """A step runs if all its parents have succeeded. For one use."""

    def __init__(self, app: str, pipeline: Pipeline, grant: Json, attempts: Attempts) -> None:
        self._head = full_name(app, pipeline)
        self._steps = {full_name(app, step): step for step in pipeline.steps}
        self._grant = grant | {"chain_run": "inline"}
        self._attempts = attempts
        self._results: dict[str, dict[str, str]] = {self._head: {}}
        self._failures: dict[str, Outcome] = {}

    def run(self) -> Outcome:
        steps = self._steps.items()
        parents = {name: parents_of(step.declaration) for name, step in steps if not _is_handler(step)}
        for name, own in parents.items():
            declared = self._steps[name].declaration
            branches = any(map(declared.get, _BRANCHING)) or any(len(need) > 1 for need in declared.get("needs", []))
            if branches or not {*own} <= {self._head, *parents}:
                raise DkronError(f"{name} has a condition or a parent outside its pipeline, which needs a server")
        with tempfile.TemporaryDirectory(prefix="dkron-workspace-") as folder:
            for name in graphlib.TopologicalSorter(parents).static_order():
                if name != self._head and all(parent in self._results for parent in parents[name]):
                    self._run_step(name, dict.fromkeys(parents[name], "success"), Path(folder))
            states = dict.fromkeys(self._failures, "failed")
            for name, step in steps:
                if states and _is_handler(step):
                    self._run_step(name, states, Path(folder))
        if self._failures:
            return next(iter(self._failures.values()))
        return self._merged([name for name in parents if not any(name in own for own in parents.values())])

    def _run_step(self, name: str, states: dict[str, str], folder: Path) -> None:
        step = self._steps[name]
        upstream = {parent: self._results.get(parent, {}) for parent in states}
        grant = self._grant | {"upstream": upstream, "parent_states": states}
        workspace = folder if step.declaration.get("workspace") else None
        if "for_each" in step.declaration:
            outcome = self._run_items(step, grant, workspace)
        else:
            outcome, _ = self._attempts(step, grant, workspace)
        if outcome.failure is None:
            self._results[name] = outcome.report.get("result", {})
        else:
            self._failures[name] = outcome

    def _run_items(self, step: Step[..., Any], grant: Json, workspace: Path | None) -> Outcome:
        parent, key = step.declaration["for_each"]["job"], step.declaration["for_each"]["key"]
        try:
            items = json.loads(self._results[parent].get(key, "null"))
        except ValueError:
            items = None
        if not isinstance(items, list):
            return failed(DkronError(f"the result of {parent} has no list under the key {key}"))
        outcomes = [
            self._attempts(step, grant | {"item": {"index": index, "value": json.dumps(item)}}, workspace)[0]
            for index, item in enumerate(items)
        ]
        result = {"items": json.dumps([each.report.get("result", {}) for each in outcomes]), "count": str(len(items))}
        return next((each for each in outcomes if each.failure), Outcome({"state": "success", "result": result}))

    def _merged(self, last_steps: list[str]) -> Outcome:
        """The values of the last steps, as in the result of a pipeline's task."""
        merged: dict[str, str] = {}
        is_task = "task" in self._grant
        try:
            for name in last_steps:
                for key, value in ({} if "for_each" in self._steps[name].declaration else self._results[name]).items():
                    if merged.setdefault(key, value) != value and is_task:
                        raise ValueError(f"two last steps differ in the key {key}")
            result_of(values_of(merged), task=is_task)
        except ValueError as error:
            return failed(DkronError(f"invalid result: {error}"))
        return Outcome({"state": "success", "result": merged})


def _is_handler(step: Step[..., Any]) -> bool:
    return bool(step.declaration.get("on_failure"))
