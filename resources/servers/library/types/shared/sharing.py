"""What main.py and its modules do differently under many.py."""
import os
import sys
from collections.abc import Callable
from functools import lru_cache

IS_MANY = "SETTLE_EACH" in os.environ


def share(function: Callable) -> Callable:
    """Lets the resources of get_many share the results of a function that reads the machine. They must not change them."""
    return lru_cache(maxsize=None)(function) if IS_MANY else function


def leave_to_get() -> None:
    """Ends an answer of get_many that has found a change, because settle then calls get."""
    if IS_MANY:
        sys.exit()
