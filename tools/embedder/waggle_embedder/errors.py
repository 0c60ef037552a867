"""The two kinds of failure: a model that cannot be served, and a request that is refused."""


class ModelError(Exception):
    """The model is missing, damaged or of a kind that is not supported."""


class DownloadError(ModelError):
    """The Hub could not be reached, or failed. Another attempt may succeed."""


class RequestError(Exception):
    """`field` names the member of the request that is at fault, if one is."""

    def __init__(self, status: int, code: str, message: str, field: str | None = None) -> None:
        super().__init__(message)
        self.status = status
        self.code = code
        self.field = field


def invalid(message: str, field: str | None = None) -> RequestError:
    return RequestError(400, "invalid_request", message, field)
