"""Imports scripts, whose names do not end with `.py`."""

import sys
from importlib.machinery import SourceFileLoader
from pathlib import Path
from types import ModuleType


def import_script(path: Path) -> ModuleType:
    module = sys.modules[path.name] = ModuleType(path.name)
    module.__file__ = str(path)
    SourceFileLoader(path.name, str(path)).exec_module(module)
    return module
