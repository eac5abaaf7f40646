# The commands of Holdfast. Each first installs the system packages that it needs.

# Give each clone its own target directory: cargo would mistake the artifacts of one for those of another.
export CARGO_TARGET_DIR ?= $(HOME)/.cache/holdfast/target

SEED ?= 1
ROUNDS ?= 20
TIMES ?= 20
SECONDS ?= 60
bench: ARGS ?= all

# Where `make install` puts things, as GNU's makefiles name it.
PREFIX ?= /usr/local
BINDIR ?= $(PREFIX)/bin
DATADIR ?= $(PREFIX)/share
DOCDIR ?= $(DATADIR)/doc/holdfast
MANDIR ?= $(DATADIR)/man
BASHDIR ?= $(DATADIR)/bash-completion/completions
ZSHDIR ?= $(DATADIR)/zsh/site-functions
FISHDIR ?= $(DATADIR)/fish/vendor_completions.d
SYSTEMDDIR ?= $(PREFIX)/lib/systemd/system
SYSUSERSDIR ?= $(PREFIX)/lib/sysusers.d
TMPFILESDIR ?= $(PREFIX)/lib/tmpfiles.d
TARBALL ?= holdfast.tar.gz
DEB ?= holdfast.deb

.PHONY: help packages deps deps-test deps-micro deps-bench build build-all build-tests release install tarball deb demo test test-long bench bench-micro profile chaos openings simulate imap-model jmap-model outages strict-receiver upgrade-test fuzz

help:
	@echo "make demo         build, and run a three-node cluster on this machine with accounts ready to use"
	@echo "make test         build everything and run the test suite"
	@echo "make test-long    run it with the long scenarios that make test skips"
	@echo "make build        build the two programs and webmail as the demo and the tests use them"
	@echo "make release      build them as make install, tarball and deb ship them"
	@echo "make webmail      build only webmail; a running demo serves the new files at once"
	@echo "make webmail-check  check its types, lints and formatting"
	@echo "make webmail-test run all its tests in Chromium: SCREENSHOTS=DIR saves pictures, CORPUS=DIR also opens these messages"
	@echo "make webmail-bench  measure it beside Roundcube: MESSAGES=100000 RUNS=7; CLUSTER=DIR keeps the mail for the next run; installs Roundcube"
	@echo "make bench        measure every goal and its floor, beside Dovecot: over an hour; ARGS=mixed is one part, ARGS=--help lists them"
	@echo "                  FROM=66f3db8 compares rate and CPU with the programs of that commit"
	@echo "make bench-micro  count instructions of the hot paths; fails if one costs 10 % more; ARGS=--update takes the new counts"
	@echo "make profile      where the CPU of the nodes goes: ARGS=\"delivery --servers three-nodes\""
	@echo "make chaos        inject faults into real clusters while mail arrives: SEED=1 RUNS=1 ROUNDS=20 HARM=\"kill power-cut\"; needs /dev/fuse and root"
	@echo "make openings     open a shelf under each single fault of a read, a write, a listing or a file; needs /dev/fuse and root"
	@echo "make routes       send mail by every route to Postfix, with DNSSEC, DANE and MTA-STS; needs root, and installs Postfix"
	@echo "make beside-postfix  compare how Holdfast and Postfix handle unusual mail, inbound and outbound; needs root, and installs Postfix"
	@echo "make sign-in-test  sign in with Chromium, by a second factor and by OpenID Connect; needs root, and installs glewlwyd"
	@echo "make lists-test   post to a mailing list while 20 nodes are killed, and verify DMARC for each kind of copy; needs root, and installs Postfix"
	@echo "make jmap-clients use JMAP with jmapc, jmap-jam and jmap-client; CORPUS=DIR also compares with Cyrus; needs root, and installs them"
	@echo "make carddav-clients  sync address books with Thunderbird, vdirsyncer and Evolution while nodes are killed; needs root, and installs them"
	@echo "make migration-campaign  migrate from Dovecot while owners work and either side fails: SEED=1 RUNS=200; needs root"
	@echo "make mailman-test import a list from Mailman 3 and use it in Chromium: SCREENSHOTS=DIR; needs root, and installs Mailman"
	@echo "make active-directory  copy accounts from a Samba domain controller, through changes and an outage; needs root, and installs Samba"
	@echo "make simulate     simulate clusters under faults: SEED=1 RUNS=20; ARGS=--moves simulates moves of accounts"
	@echo "make restores     restore a cluster from copies of its archive with one bad file, after moves of accounts: SEED=1 RUNS=40; needs root"
	@echo "make imap-model   check IMAP sessions against a model, in the simulator: SEED=1 RUNS=1000; ARGS=--real kills real nodes instead"
	@echo "make jmap-model   the same with JMAP clients beside them, some of which follow changes: SEED=1 RUNS=1000; ARGS=--real"
	@echo "make outages      measure how long writes stall when a leader fails: HARM=link-cut TIMES=20; or kill, hang"
	@echo "make balance      rebalance five real nodes with unequal shelves and accounts, and check that they fill evenly"
	@echo "make upgrade-test upgrade a real cluster while mail comes in, and go back: FROM=66f3db8 starts from the programs of that commit"
	@echo "make strict-receiver  break each DNS record for sending, and test with a receiver as strict as large providers; needs root"
	@echo "make quickstart-test  run holdfast quickstart with the real package, sshd and Rspamd; needs root"
	@echo "make accidents    check that status, plugin and page name each accident; FROM=c425f3e upgrades despite problems; needs root"
	@echo "make install      build, and install into PREFIX=/usr/local below DESTDIR, with a unit for systemd"
	@echo "make tarball      the same as a tarball, to be unpacked at the root of other machines: TARBALL=holdfast.tar.gz"
	@echo "make deb          the same as a package for Debian and Ubuntu, which installs into /usr: DEB=holdfast.deb"
	@echo "make fuzz         fuzz the parsers, frames and records: SECONDS=60 each, TARGETS=\"imap mime\""
	@echo "make deps         install the system packages that building needs"

packages:
	@.ci/packages build

deps: packages
	@.ci/rocksdb

deps-test:
	@.ci/packages test
	@.ci/rocksdb

deps-micro:
	@.ci/packages micro
	@.ci/rocksdb

deps-bench:
	@.ci/packages bench
	@.ci/packages cyrus
	@.ci/rocksdb

# npm writes this file at the end of an installation.
NODE_MODULES := node/webmail/node_modules/.package-lock.json
NPM := cd node/webmail && npm

$(NODE_MODULES): node/webmail/package-lock.json | packages
	$(NPM) ci --include=dev

# The node looks for the files beside its program.
.PHONY: webmail webmail-release webmail-check webmail-test webmail-bench
webmail: $(NODE_MODULES)
	node node/webmail/scripts/build.js $(CARGO_TARGET_DIR)/debug/webmail

webmail-release: $(NODE_MODULES)
	node node/webmail/scripts/build.js $(CARGO_TARGET_DIR)/release/webmail

webmail-check: $(NODE_MODULES)
	$(NPM) run check

# With --workspace each dependency has the features that any crate here wants, so that tests and programs share one build.
build: deps webmail
	cargo build --locked --workspace --bin holdfast --bin holdfast-node

build-all: deps webmail
	cargo build --locked --workspace --bins

# The same build as that of `cargo install`. Without --workspace, no crate gets the features that only tests need.
release: deps webmail-release
	cargo build --locked --release -p node -p cli

# A directory with programs and webmail that are already built, for example by another user: make install BUILT=target/release
ifndef BUILT
BUILT := $(CARGO_TARGET_DIR)/release
install: release
endif

# Function names stay in the programs, for backtraces.
install:
	install -d $(addprefix $(DESTDIR),$(BINDIR) $(DOCDIR) $(SYSTEMDDIR) $(SYSUSERSDIR) $(TMPFILESDIR))
	for program in holdfast holdfast-node; do \
		strip --strip-debug -o $(DESTDIR)$(BINDIR)/$$program.new $(BUILT)/$$program && \
		chmod 755 $(DESTDIR)$(BINDIR)/$$program.new && \
		mv -f $(DESTDIR)$(BINDIR)/$$program.new $(DESTDIR)$(BINDIR)/$$program || exit 1; \
	done
	sed -e 's|@BINDIR@|$(BINDIR)|' -e 's|@DOCDIR@|$(DOCDIR)|' node/packaging/holdfast-node@.service \
		>$(DESTDIR)$(SYSTEMDDIR)/holdfast-node@.service
	chmod 644 $(DESTDIR)$(SYSTEMDDIR)/holdfast-node@.service
	install -m 644 node/packaging/holdfast.sysusers.conf $(DESTDIR)$(SYSUSERSDIR)/holdfast.conf
	install -m 644 node/packaging/holdfast.tmpfiles.conf $(DESTDIR)$(TMPFILESDIR)/holdfast.conf
	install -d $(DESTDIR)$(DATADIR)/holdfast
	install -m 644 node/packaging/holdfast.rules.yml node/packaging/holdfast-dashboard.json node/packaging/fail2ban-*.conf \
		$(DESTDIR)$(DATADIR)/holdfast
	install -m 755 $(addprefix node/packaging/,check_holdfast import-mail) $(DESTDIR)$(DATADIR)/holdfast
	node/packaging/install-webmail $(BUILT)/webmail $(DESTDIR)$(DATADIR)/holdfast/webmail
	for page in LICENSE *.md docs/*.md docs/*/*.md; do \
		install -D -m 644 $$page $(DESTDIR)$(DOCDIR)/$$page && \
		sed -i 's|/usr/local/share/holdfast|$(DATADIR)/holdfast|g' $(DESTDIR)$(DOCDIR)/$$page || exit 1; \
	done
	install -m 644 docs/*.png $(DESTDIR)$(DOCDIR)/docs
	install -d $(addprefix $(DESTDIR),$(MANDIR)/man1 $(MANDIR)/man8 $(BASHDIR) $(ZSHDIR) $(FISHDIR))
	$(BUILT)/holdfast --quiet man --out $(DESTDIR)$(MANDIR)/man1
	$(BUILT)/holdfast-node --man >$(DESTDIR)$(MANDIR)/man8/holdfast-node.8
	node/packaging/commands-page $(BUILT)/holdfast >$(DESTDIR)$(DOCDIR)/docs/admin/commands.md
	$(BUILT)/holdfast completion bash >$(DESTDIR)$(BASHDIR)/holdfast
	$(BUILT)/holdfast completion zsh >$(DESTDIR)$(ZSHDIR)/_holdfast
	$(BUILT)/holdfast completion fish >$(DESTDIR)$(FISHDIR)/holdfast.fish

# Directories are left out, so that unpacking changes none that is there.
tarball:
	stage=$$(mktemp -d) && trap 'rm -rf "$$stage"' EXIT && \
	$(MAKE) --no-print-directory install DESTDIR="$$stage" && \
	(cd "$$stage" && find . ! -type d -print0) | \
	tar -C "$$stage" --null --files-from=- --owner=root:0 --group=root:0 -czf $(TARBALL)

deb:
	umask 022 && stage=$$(mktemp -d) && trap 'rm -rf "$$stage"' EXIT && \
	$(MAKE) --no-print-directory install DESTDIR="$$stage/debian/holdfast" PREFIX=/usr ZSHDIR=/usr/share/zsh/vendor-completions && \
	node/packaging/deb/build "$$stage" $(DEB)

demo: build
	@exec $(CARGO_TARGET_DIR)/debug/holdfast demo --sample-mail

# cargo-nextest runs tests of all programs side by side, where it is installed.
NEXTEST := $(shell command -v cargo-nextest)
ifdef NEXTEST
RUN_TESTS := cargo nextest run
else
RUN_TESTS := cargo test
endif

build-tests: deps-test build-all
	$(RUN_TESTS) --workspace --locked --no-run

# The tests of webmail run in its directory, so they get absolute paths.
test test-long webmail-test: export HOLDFAST_PROGRAMS := $(abspath $(CARGO_TARGET_DIR)/debug)
RUN_WEBMAIL_TESTS := $(NPM) test -- tests/unit/*.test.ts tests/browser/walk.test.ts tests/browser/walls.test.ts

test: deps-test webmail
	$(RUN_TESTS) --workspace --locked
	$(RUN_WEBMAIL_TESTS)

# Needs cargo-nextest; without it, `make test` runs these tests too.
test-long: deps-test webmail
	cargo nextest run --workspace --locked --profile long
	$(RUN_WEBMAIL_TESTS)

webmail-test: override export SCREENSHOTS := $(abspath $(SCREENSHOTS))
webmail-test: override export CORPUS := $(abspath $(CORPUS))
webmail-test: deps-test build
	$(NPM) test -- tests/browser/*.test.ts

webmail-bench: export HOLDFAST_PROGRAMS := $(abspath $(CARGO_TARGET_DIR)/release)
webmail-bench: override export CLUSTER := $(abspath $(CLUSTER))
webmail-bench: release
	@.ci/packages roundcube
	$(NPM) test -- tests/bench/main.ts

# The benchmarks measure the release build.
bench profile: export BENCH_PROGRAMS := $(CARGO_TARGET_DIR)/release

bench: deps-bench build-all release
ifdef FROM
	older=$$(.ci/older $(FROM)) && $(CARGO_TARGET_DIR)/debug/bench $(ARGS) --beside "$$older"
else
	$(CARGO_TARGET_DIR)/debug/bench $(ARGS)
endif

bench-micro: deps-micro build-all
	$(CARGO_TARGET_DIR)/debug/bench micro $(ARGS)

profile: build-all release
	benches/profile $(CARGO_TARGET_DIR)/debug/bench $(ARGS)

chaos: RUNS ?= 1
chaos: build-all
	$(CARGO_TARGET_DIR)/debug/chaos campaign --seed $(SEED) --runs $(RUNS) --rounds $(ROUNDS) \
		$(addprefix --harm ,$(HARM))

openings: build-all
	$(CARGO_TARGET_DIR)/debug/chaos openings --seed $(SEED) $(ARGS)
	OPENING_FAULTS_ALL=1 cargo test --workspace --locked --test suite faults::opening

.PHONY: routes
routes: build-all
	@.ci/packages routes
	$(CARGO_TARGET_DIR)/debug/chaos routes

.PHONY: beside-postfix
beside-postfix: build-all
	@.ci/packages routes
	$(CARGO_TARGET_DIR)/debug/chaos beside-postfix

.PHONY: sign-in-test
sign-in-test: build
	@.ci/packages browser
	unshare -n sh -c 'ip link set lo up && /usr/bin/python3 -B chaos-tests/clients/sign_in_browser.py $(CARGO_TARGET_DIR)/debug'

.PHONY: lists-test
lists-test: build
	@.ci/packages lists
	python3 -B chaos-tests/clients/lists.py $(CARGO_TARGET_DIR)/debug kills $(ROUNDS) $(SEED)
	/usr/bin/python3 -B chaos-tests/clients/lists_dmarc.py $(CARGO_TARGET_DIR)/debug
	python3 -B chaos-tests/clients/lists.py $(CARGO_TARGET_DIR)/debug dnsbl

JMAP_LIBRARIES = $(CARGO_TARGET_DIR)/jmap-clients

.PHONY: jmap-clients
jmap-clients: build
	@.ci/packages jmap
	python3 -m pip install --quiet --upgrade --target $(JMAP_LIBRARIES)/python jmapc==0.4.0
	npm install --silent --prefix $(JMAP_LIBRARIES) jmap-jam@0.13.1 eventsource@3
	cp chaos-tests/clients/jmap/with_jam.mjs $(JMAP_LIBRARIES)
	cargo build --locked --manifest-path chaos-tests/clients/jmap/with-crate/Cargo.toml --target-dir $(JMAP_LIBRARIES)
	$(if $(CORPUS),python3 -B chaos-tests/clients/cyrus.py)
	python3 -B chaos-tests/clients/jmap_clients.py $(CARGO_TARGET_DIR)/debug $(JMAP_LIBRARIES) $(CORPUS)

.PHONY: carddav-clients
carddav-clients: build
	@.ci/packages carddav
	python3 -B chaos-tests/clients/carddav_clients.py $(CARGO_TARGET_DIR)/debug $(SEED)

.PHONY: migration-campaign
migration-campaign: RUNS ?= 200
migration-campaign: deps-test build
	unshare -n sh -c 'ip link set lo up && python3 -B chaos-tests/clients/migration_campaign.py $(CARGO_TARGET_DIR)/debug $(SEED) $(RUNS)'

.PHONY: mailman-test
mailman-test: build
	@.ci/packages lists
	@.ci/packages browser
	/usr/bin/python3 -B chaos-tests/clients/lists_browser.py $(CARGO_TARGET_DIR)/debug $(SCREENSHOTS)

.PHONY: active-directory
active-directory: build
	@.ci/packages samba
	python3 -B chaos-tests/clients/ldap_source.py $(CARGO_TARGET_DIR)/debug samba

.PHONY: restores
restores: RUNS ?= 40
restores: build
	python3 -B chaos-tests/clients/restore_campaign.py $(CARGO_TARGET_DIR)/debug $(SEED) $(RUNS)

simulate: RUNS ?= 20
simulate: build-all
	$(CARGO_TARGET_DIR)/debug/chaos simulate --seed $(SEED) --runs $(RUNS) $(ARGS)

imap-model: RUNS ?= 1000
imap-model: build-all
	$(CARGO_TARGET_DIR)/debug/chaos imap-model --seed $(SEED) --runs $(RUNS) $(ARGS)

jmap-model: RUNS ?= 1000
jmap-model: build-all
	$(CARGO_TARGET_DIR)/debug/chaos imap-model --jmap --seed $(SEED) --runs $(RUNS) $(ARGS)

outages: HARM ?= link-cut
outages: build-all
	$(CARGO_TARGET_DIR)/debug/chaos outages --harm $(HARM) --times $(TIMES)

.PHONY: balance
balance: build-all
	$(CARGO_TARGET_DIR)/debug/chaos balance

.PHONY: quickstart-test
quickstart-test: build-all
	@.ci/packages filters
	$(CARGO_TARGET_DIR)/debug/chaos quickstart

.PHONY: accidents
accidents: deps-test build-all
ifdef FROM
	older=$$(.ci/older $(FROM)) && $(CARGO_TARGET_DIR)/debug/chaos accidents --older "$$older"
else
	$(CARGO_TARGET_DIR)/debug/chaos accidents $(ARGS)
endif

strict-receiver: deps-test build-all
	$(CARGO_TARGET_DIR)/debug/chaos strict-receiver

upgrade-test: build-all
ifdef FROM
	older=$$(.ci/older $(FROM)) && $(CARGO_TARGET_DIR)/debug/chaos upgrade --older "$$older"
else
	$(CARGO_TARGET_DIR)/debug/chaos upgrade
endif

fuzz: deps
	chaos-tests/fuzz/run $(SECONDS) $(TARGETS)
