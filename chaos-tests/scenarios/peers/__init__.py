"""Modules that configure and run other people's servers and mail clients."""
