"""Pipelines that are declared in code."""

import inspect
from collections.abc import Callable, Iterable
from typing import Any, Protocol, overload

from dkron._codec import result_of
from dkron._declarations import checked_name, declaration, full_name, parents_of, with_task_policy
from dkron._functions import Job, signature_of
from dkron._queues import Startable, TaskHandle, TaskOwner, TaskQueue
from dkron._run import Run
from dkron._tasks import NewTask
from dkron._values import Json


class PipelineOwner(TaskOwner, Protocol):
    name: str

    def register[J: Job[..., Any]](self, job: J) -> J: ...


class Step[**P, R](Job[P, R]):
    """Gets its item as the first argument, and of a task's arguments those that it names."""

    def __init__(self, owner: TaskOwner, function: Callable[P, R], declaration: Json, is_first: bool) -> None:
        super().__init__(owner, function, declaration)
        self._is_first = is_first
        self._takes_item = "for_each" in declaration
        parameters = list(signature_of(function, follow_wrapped=True).parameters.values())
        self._takes_all = any(each.kind is inspect.Parameter.VAR_KEYWORD for each in parameters)
        self._names = [each.name for each in parameters]

    @property
    def begins_tasks_of(self) -> str | None:
        return self.declaration["pipeline"] if self._is_first else None

    def call_for(self, run: Run) -> Callable[[], object]:
        return self.call_with(run.item if self._takes_item else None, run.payload)

    def call_with(self, item: object, payload: object) -> Callable[[], object]:
        given = payload.items() if isinstance(payload, dict) else ()
        return self._bound([item] if self._takes_item else [], {key: value for key, value in given if self.takes(key)})

    def takes(self, name: str) -> bool:
        is_item = self._takes_item and self._names[:1] == [name]
        return not is_item and (self._takes_all or name in self._names)

    def result_of(self, returned: object, run: Run) -> dict[str, str]:
        return result_of(returned, task=self._takes_item)


class Pipeline(Startable, TaskQueue):
    """A head, which has the schedule or the tasks, and its steps. Those without parents run first."""

    def __init__(self, owner: PipelineOwner, name: str, tasks: bool, workspace: bool, fields: Json) -> None:
        super().__init__(owner, name)
        self._app = owner
        self._workspace = workspace
        head = with_task_policy(fields, {} if tasks else None) | {"pipeline": name}
        self.declaration = declaration(owner.name, name, head)
        self.steps: list[Step[..., Any]] = []

    @overload
    def step[**P, R](self, function: Callable[P, R], /) -> Step[P, R]: ...

    @overload
    def step[**P, R](self, /, **fields: object) -> Callable[[Callable[P, R]], Step[P, R]]: ...

    def step(self, function: Callable[..., object] | None = None, /, **fields: object) -> object:
        """Declares a step. The options are job fields, and with `for_each` also `parallel` and `rate`."""

        def declare[**P, R](function: Callable[P, R]) -> Step[P, R]:
            declared = self._step_declaration(checked_name(fields.get("name") or function.__name__), fields)
            step = Step(self._app, function, declared, parents_of(declared) == [full_name(self._app.name, self)])
            if "tasks" not in self.declaration:
                step.call_with(None, None)
            self.steps.append(self._app.register(step))
            return step

        return declare if function is None else declare(function)

    def _step_declaration(self, name: str, fields: Json) -> Json:
        params = {key: rules | {"inherit": True} for key, rules in self.declaration.get("params", {}).items()}
        # A handler that needed the workspace could not report that it is gone.
        defaults = {"params": params or None, "workspace": (self._workspace and not fields.get("on_failure")) or None}
        options = with_task_policy(defaults | fields, None) | {"pipeline": self.name}
        declared = declaration(self._app.name, f"{self.name}-{name}", options, self.name)
        parents = parents_of(declared)
        if "tasks" in declared and "for_each" not in declared:
            raise TypeError(f"{name}: parallel and rate are for a step with for_each, or for the pipeline")
        if declared.get("on_failure"):
            if parents or "for_each" in declared:
                raise TypeError(f"{name}: a step with on_failure follows all others, so it names no parents")
        elif "for_each" in declared and declared["for_each"]["job"] not in parents:
            declared["needs"] = [*declared.get("needs", []), {"job": declared["for_each"]["job"]}]
        elif not parents:
            declared["parent_job"] = full_name(self._app.name, self)
        return declared

    def delay(self, **arguments: object) -> TaskHandle:
        """Adds a task that is due now. Each step gets the arguments that it names."""
        return self.schedule(arguments)

    async def adelay(self, **arguments: object) -> TaskHandle:
        return await self.aschedule(arguments)

    def schedule_many(self, tasks: Iterable[NewTask], *, replace: bool = False) -> list[TaskHandle]:
        if "tasks" not in self.declaration:
            raise TypeError(f"the pipeline {self.name} takes no tasks; declare it with tasks=True, or call start()")
        return super().schedule_many(tasks, replace=replace)

    def _check(self, payload: object) -> None:
        for step in self.steps:
            step.call_with(None, payload)
        for name in payload if isinstance(payload, dict) else ():
            if not any(step.takes(name) for step in self.steps):
                raise TypeError(f"no step of {self.name} has a parameter {name}")

    def declarations(self) -> list[Json]:
        """Of the head and all steps. Only now is it known which steps a handler has to follow."""
        work = [step for step in self.steps if not step.declaration.get("on_failure")]
        if not work:
            raise ValueError(f"the pipeline {self.name} has no steps; import the module that declares them")
        followed = {parent for step in work for parent in parents_of(step.declaration)}
        names = [full_name(self._app.name, step) for step in work]
        last = {"needs": [{"job": name, "on": "failure"} for name in names if name not in followed]}
        return [self.declaration, *(step.declaration | ({} if step in work else last) for step in self.steps)]
