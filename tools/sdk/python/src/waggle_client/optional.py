"""Errors that say how to install a library that only an extra brings."""

import shlex
import sys

_PYARROW_MIN = 21


def missing_framework(package: str, cause: ImportError) -> ImportError:
    command = f"{shlex.quote(sys.executable)} -m pip install {package}"
    return ImportError(f"This retriever needs {package} ({cause}); install it with: {command}")


def require_pyarrow() -> None:
    """Raises ImportError with the command that installs it. Modules that use pyarrow are imported after this check."""
    # NumPy is named because pyarrow does not declare which version it needs.
    remedy = f"install it with: {shlex.quote(sys.executable)} -m pip install --upgrade pyarrow numpy"
    try:
        import pyarrow
    except ImportError as cause:
        reason = " ".join(str(cause).split())
        raise ImportError(f"Parquet files and DataFrames need pyarrow ({reason}); {remedy}") from cause
    if int(pyarrow.__version__.partition(".")[0]) < _PYARROW_MIN:
        raise ImportError(f"Parquet files and DataFrames need a later pyarrow than {pyarrow.__version__}; {remedy}")
