"""What the benchmarks of goals and `make live` share."""
