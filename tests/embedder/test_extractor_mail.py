"""waggle-extract: messages and their attachments."""

import json
import struct
import urllib.request
from email.message import EmailMessage

import pytest

from extractor_server import server
from extractor_service import KEY, ExtractorService
from tiny_msg import msg, storage
from tiny_pdf import lines, pdf

QUOTE = pdf(lines(700, "Towing", size=18) + lines(650, "One tug costs 900."), lines(700, "Two cost 1,700."))
QUOTED = "## Attachment: quote.pdf\n\n### Towing\n\nOne tug costs 900.\n\nTwo cost 1,700."


@pytest.fixture(scope="module")
def ask(tmp_path_factory):
    with server(tmp_path_factory.mktemp("mail")) as asking:
        yield asking


@pytest.fixture(scope="module")
def service(tmp_path_factory):
    with ExtractorService(tmp_path_factory.mktemp("service")) as started:
        yield started


def mail(subject, text="Hello.", **headers):
    message = EmailMessage()
    for name, value in {"Subject": subject, **headers}.items():
        message[name] = value
    message.set_content(text)
    return message


def attach(message, name, content):
    message.add_attachment(content, "application", "octet-stream", filename=name)


def test_a_message_with_its_html_body_and_attachments(ask):
    message = mail("Größe", "The fee is 8 9.", From="Åsa <asa@example.org>", Date="Mon, 05 Mar 2040 09:30:00 +0100")
    message.add_alternative("<p>The fee is <s>8</s> 9.", "html")
    message.get_payload()[1].add_related(b"logo", "image", "png", cid="<logo>", disposition="inline")
    attach(message, "quote.pdf", QUOTE)
    attach(message, "cut.pdf", QUOTE[:50])
    attach(message, "tune.mp3", b"ID3")
    attach(message, "list.csv", b"rope,2")
    message.add_attachment(mail("Earlier", "Any news?"))
    answer = ask("a.eml", bytes(message))
    assert answer["text"] == (
        f"# Größe\n\nFrom: Åsa <asa@example.org>\nDate: 2040-03-05 09:30:00+01:00\n\nThe fee is 9.\n\n{QUOTED}\n\n"
        "## Attachment: list.csv\n\nrope,2\n\n## Attachment: Earlier\n\n### Earlier\n\nAny news?"
    )
    assert (answer["title"], answer["paged"]) == ("Größe", False)
    assert [each.partition(" was not read")[0] for each in answer["warnings"]] == [
        "The attachment 'cut.pdf'",
        "The attachment 'tune.mp3'",
    ]


@pytest.mark.parametrize(
    ("head", "body", "text"),
    [
        ("text/plain; charset=iso-8859-1", "“5 €”".encode("cp1252"), "“5 €”"),
        ("text/plain; charset=us-ascii", "naïve".encode(), "naïve"),
        ("text/plain; charset=unknown-8bit", b"%PDF-1.4 <html>", "%PDF-1.4 <html>"),
        ("text/plain", b"one\r\rtwo", "one\n\ntwo"),
        ("text/plain; format=flowed", b"one \r\nline\r\n# two", "one line\n\\# two"),
    ],
)
def test_a_plain_body(ask, head, body, text):
    assert ask("a.eml", f"Content-Type: {head}\r\n\r\n".encode() + body)["text"] == text


def test_attachments_are_bounded_in_number_and_depth(ask):
    many = mail("Many")
    for number in range(53):
        attach(many, f"{number}.txt", b"x")
    answer = ask("many.eml", bytes(many))
    assert answer["text"].count("Attachment:") == 50 and "Attachments were not read (3)" in answer["warnings"][0]

    deep = mail("Level 6")
    for level in range(5, -1, -1):
        inner, deep = deep, mail(f"Level {level}")
        attach(deep, "inner.eml", bytes(inner))
    answer = ask("deep.eml", bytes(deep))
    assert "Level 4" in answer["text"] and "Level 5" not in answer["text"]
    assert "Attachments were not read (1)" in answer["warnings"][0]


def test_what_is_no_readable_message_is_refused(ask):
    assert ask("a.eml", "Content-Type: application/pkcs7-mime\n\nAAAA")["reason"] == "encrypted"
    assert ask("a.msg", msg({0x001A: "IPM.Note.SMIME"}))["reason"] == "encrypted"
    assert ask("a.eml", "Only some words")["reason"] == "broken"


def test_an_outlook_message(ask):
    properties = {
        0x0037: "Tugs",
        0x0C1A: "Ole",
        0x0C1F: "/O=PORT/CN=OLE",
        0x0039: 116444736 * 10**9,
        0x1000: "See this.",
    }
    people = [{0x0C15: 1, 0x3001: "Pia", 0x39FE: "pia@example.org"}, {0x0C15: 2, 0x3001: "Office"}]
    inner = storage({0x3FFD: 1251, 0x0037: bytearray("Буксир\0".encode("cp1251")), 0x1013: b"<p>2<sup>8</sup>"}, 24)
    answer = ask("a.msg", msg(properties, people, [{0x3707: "quote.pdf", 0x3701: QUOTE}, {0x3701: inner}]))
    assert answer["text"] == (
        "# Tugs\n\nFrom: Ole\nTo: Pia <pia@example.org>\nCc: Office\nDate: 1970-01-01 00:00:00+00:00\n\nSee this.\n\n"
        f"{QUOTED}\n\n## Attachment: Буксир\n\n### Буксир\n\n2^8"
    )


@pytest.mark.parametrize(
    "rtf",
    [
        rb"{\rtf1\ansi Caf\'e9 {\strike 8}9}",
        rb"{\rtf1\ansi\fromhtml1 {\*\htmltag <p>}Caf\'e9 \htmlrtf x\htmlrtf0 {\*\htmltag <s>}8{\*\htmltag </s>}9}",
    ],
)
def test_an_outlook_body_in_rtf(ask, rtf):
    stored = struct.pack("<II4sI", len(rtf) + 12, len(rtf), b"MELA", 0) + rtf
    assert ask("a.msg", msg({0x1000: "Café 89", 0x1009: stored}))["text"] == "Café 9"


@pytest.mark.parametrize(
    ("media_type", "content"),
    [
        ("message/rfc822", bytes(mail("", "Ahoy"))),
        ("application/x-ipynb+json", b'{"cells": [{"cell_type": "markdown", "source": "Ahoy"}]}'),
        ("application/octet-stream", rb"{\rtf1 Ahoy}"),
    ],
)
def test_the_service_takes_a_format_without_a_signature_from_the_content_type(service, media_type, content):
    headers = {"Content-Type": media_type, "Authorization": f"Bearer {KEY}"}
    request = urllib.request.Request(service.provider()["url"], content, headers)
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=60) as response:
        assert json.load(response)["text"] == "Ahoy"
