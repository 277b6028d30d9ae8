"""Finds what a call depends on: its code, the state of its script, and its files."""
