"""Extracts the text of documents, mail and scans as Markdown, outside the node."""

# Raise this whenever a reader's text changes: `wagglectl import --sync` then reads the files again.
TEXT_VERSION = 3
