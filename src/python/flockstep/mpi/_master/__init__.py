"""The process that starts ranks, routes their messages and ends them."""
