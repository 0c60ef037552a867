"""The check for pyarrow, which only the extra `parquet` installs. Modules that use it are imported after this check."""

import shlex
import sys

_PYARROW_MIN = 21


def require_pyarrow() -> None:
    """Raises ImportError with the command that installs it."""
    remedy = f"install it with: {shlex.quote(sys.executable)} -m pip install 'pyarrow>={_PYARROW_MIN}'"
    try:
        import pyarrow
    except ImportError as cause:
        raise ImportError(f"Parquet files and DataFrames need pyarrow ({cause}); {remedy}") from cause
    if int(pyarrow.__version__.partition(".")[0]) < _PYARROW_MIN:
        raise ImportError(f"Parquet files and DataFrames need a later pyarrow than {pyarrow.__version__}; {remedy}")
