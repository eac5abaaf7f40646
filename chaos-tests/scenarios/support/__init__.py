"""Test data and checks that the scenarios of one feature share. `rig` has what belongs to no single feature."""
