"""Extracts the text of PDF, DOCX, PPTX, HTML and xlsx files as Markdown, outside the node."""
