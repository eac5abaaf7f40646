"""What the scenarios on real processes share. A scenario imports this package, and never another scenario.

The single programs in `chaos-tests/clients` import it too, through a symbolic link in their directory.

wait        polls for a condition, and repeats a login
host        network namespace, temporary directory, ports, background processes
demo        starts a demo, runs the tool, kills and restarts nodes
sites       a cluster with one node at each site
distance    namespaces with a delay between them; needs wirefilter
mail        messages, SMTP and IMAP
imap_lines  IMAP line by line, with IDLE
remember    what mail clients can cache of an account
web         the account page and JMAP
admin_api   the HTTP API for administrators, with a token
passkey     a WebAuthn authenticator for the account page
ldap        OpenLDAP's clients
chromium    a real browser; needs Selenium
compose     the services of a Compose file, in podman
"""
