"""`Master`: a member of a group, which speaks to its agent."""
