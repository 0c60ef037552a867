"""`./waggle coverage`: which lines of the multi-tenant code the tests run."""
