"""Prints what programs can use of the Python package in the current folder, as a JSON object."""

import inspect
import json
import typing

import starling_backend


def describe(name, value):
    yield name, ""
    if typing.is_typeddict(value):
        for key in value.__required_keys__ | value.__optional_keys__:
            yield f"{name}[{key}]", ""
    elif inspect.isclass(value):
        for member, inner in inspect.getmembers(value):
            if not member.startswith("_") or (member.endswith("__") and inspect.isfunction(inner)):
                yield from describe(f"{name}.{member}", inner)
    elif inspect.isfunction(value):
        parameters = inspect.signature(value).parameters.values()
        required = [each.name for each in parameters if each.default is each.empty]
        yield f"{name}()", f"{'async ' if inspect.iscoroutinefunction(value) else ''}needs {required}"
        for position, each in enumerate(parameters):
            place = "keyword" if each.kind is each.KEYWORD_ONLY else f"position {position}"
            yield f"{name}({each.name})", f"{place}, default {each.default!r}".split(" at 0x")[0]


public = {name: getattr(starling_backend, name) for name in starling_backend.__all__}
public |= {f"types.{name}": value for name, value in vars(starling_backend.types).items() if typing.is_typeddict(value)}
print(json.dumps(dict(entry for name, value in public.items() for entry in describe(name, value))))
