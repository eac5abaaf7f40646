"""Parts of scenarios. A step gets a running cluster, so that several steps can share one bootstrap."""
