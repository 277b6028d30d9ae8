"""What runs in the process of a rank: the matching of messages, and the classes of mpi4py."""
