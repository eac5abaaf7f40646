"""The data that `record.py` and `record_backup.py` store with a release, and that later releases must read."""
