"""Runs the linters on the files that were added after the baseline commit."""
