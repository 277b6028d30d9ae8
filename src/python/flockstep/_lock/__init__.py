"""The lock that needs no group. src/host/lock is its counterpart, file for file."""
