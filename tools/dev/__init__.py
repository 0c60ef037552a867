"""The build and test commands of ./waggle."""
