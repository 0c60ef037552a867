"""The body of Vectorizer's `POST /files/upload`."""

UPLOAD_FORM = {"Content-Type": "multipart/form-data; boundary=cut-here"}


def upload_form(filename: str, content: bytes, **fields: object) -> bytes:
    head = "--cut-here\r\nContent-Disposition: form-data; name="
    file = f'{head}"file"; filename="{filename}"\r\nContent-Type: application/octet-stream\r\n\r\n'.encode() + content
    others = "".join(f'\r\n{head}"{name}"\r\n\r\n{value}' for name, value in fields.items())
    return file + f"{others}\r\n--cut-here--\r\n".encode()
