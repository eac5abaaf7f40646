# The commands of Holdfast. Each first installs the system packages that it needs.

# Give each clone its own target directory: cargo would mistake the artifacts of one for those of another.
export CARGO_TARGET_DIR ?= $(HOME)/.cache/holdfast/target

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
DIST ?= dist

# The programs that tests and scenarios run as real processes. PROGRAMS=DIR takes others, such as those of a release build.
export HOLDFAST_PROGRAMS = $(abspath $(or $(PROGRAMS),$(CARGO_TARGET_DIR)/debug))

.PHONY: help packages deps deps-test deps-micro deps-bench webmail webmail-release webmail-check lint build build-all \
	release install tarball deb dist api-docs demo demo-steps build-tests test test-system test-corpus test-long release-check advisories

OTHER_TIERS := printf '%s\n' \
	"make test-system        run the tests that need root, FUSE, a browser or other servers, which it installs; and test-corpus" \
	"make test-corpus        run the tests on real mail and stored data; needs that data in ../shared, and root" \
	"make test-long          run the long forms of tests, with more seeds, rounds and data; needs root"

help:
	@echo "make demo               build, and run a three-node cluster on this machine with accounts ready to use"
	@echo "make test               run the quick tests: those in memory, and a few on real processes; needs no root"
	@$(OTHER_TIERS)
	@echo "make lint               check Python with ruff, and shell scripts with ShellCheck"
	@echo "make advisories         check the dependencies against the security advisories of RustSec; needs cargo-deny and the internet"
	@echo "make build              build the two programs and webmail as the demo and the tests use them"
	@echo "make release            build them as make install, tarball and deb ship them"
	@echo "make webmail            build only webmail; a running demo serves the new files at once"
	@echo "make webmail-check      check its types, lints and formatting"
	@echo "make api-docs           update the OpenAPI file and the pages of calls and commands, after a change of either"
	@echo "make install            build, and install into PREFIX=/usr/local below DESTDIR, with a unit for systemd"
	@echo "make tarball            the same as a tarball, to be unpacked at the root of other machines: TARBALL=holdfast.tar.gz"
	@echo "make deb                the same as a package for Debian and Ubuntu, which installs into /usr: DEB=holdfast.deb"
	@echo "make dist               the files of a release: package, tarball, list of dependencies and checksums, in DIST=dist"
	@echo "make deps               install the system packages that building needs"
	@echo "make release-check      run all tiers of tests and each scenario below but bench, webmail-bench and profile, and report each;"
	@echo "                        it skips what has passed in this version, and ONLY=\"chaos fuzz\" runs just these again"
	@echo
	@printf 'make %-18s %s\n' $(foreach name,$(SCENARIOS),$(name) '$(subst ','\'',$(call scenario_help,$(name)))')

packages:
	@.ci/packages build

deps: packages
	@.ci/rocksdb

deps-test:
	@.ci/packages test
	@.ci/rocksdb

deps-micro: deps
	@.ci/packages micro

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
webmail: $(NODE_MODULES)
	node node/webmail/scripts/build.js $(CARGO_TARGET_DIR)/debug/webmail

webmail-release: $(NODE_MODULES)
	node node/webmail/scripts/build.js $(CARGO_TARGET_DIR)/release/webmail

webmail-check: $(NODE_MODULES)
	$(NPM) run check

lint:
	@.ci/packages lint
	.ci/lint

# With --workspace each dependency has the features that any crate here wants, so that tests and programs share one build.
build: deps webmail
	cargo build --locked --workspace --bin holdfast --bin holdfast-node

build-all: deps webmail
	cargo build --locked --workspace --bins

# The same build as that of `cargo install`. Without --workspace, no crate gets the features that only tests need.
# jemalloc's build runs make too, which would take DESTDIR and PREFIX from this command line, and install its library there.
release: packages webmail-release
	@.ci/packages release
	env -u MAKEFLAGS -u DESTDIR .ci/rocksdb release cargo build --locked --release -p node -p cli
	node/packaging/licences $(CARGO_TARGET_DIR)/release/webmail $(CARGO_TARGET_DIR)/release/licences

# A directory with programs and webmail that are already built, for example by another user: make install BUILT=target/release
ifndef BUILT
BUILT := $(CARGO_TARGET_DIR)/release
install dist: release
endif

# Writing these files needs cargo and the sources of all crates, so `make install` only copies them.
LICENCES = $(BUILT)/licences

# Function names stay in the programs, for backtraces.
install:
	install -d $(addprefix $(DESTDIR),$(BINDIR) $(DOCDIR) $(SYSTEMDDIR) $(SYSUSERSDIR) $(TMPFILESDIR))
	for program in holdfast holdfast-node; do \
		strip --strip-debug -o $(DESTDIR)$(BINDIR)/$$program.new $(BUILT)/$$program && \
		chmod 755 $(DESTDIR)$(BINDIR)/$$program.new && \
		mv -f $(DESTDIR)$(BINDIR)/$$program.new $(DESTDIR)$(BINDIR)/$$program || exit 1; \
	done
	for unit in holdfast-node@.service holdfast-smart.service holdfast-smart.timer; do \
		sed -e 's|@BINDIR@|$(BINDIR)|' -e 's|@DATADIR@|$(DATADIR)|' -e 's|@DOCDIR@|$(DOCDIR)|' node/packaging/$$unit \
			>$(DESTDIR)$(SYSTEMDDIR)/$$unit && \
		chmod 644 $(DESTDIR)$(SYSTEMDDIR)/$$unit || exit 1; \
	done
	install -m 644 node/packaging/holdfast.sysusers.conf $(DESTDIR)$(SYSUSERSDIR)/holdfast.conf
	install -m 644 node/packaging/holdfast.tmpfiles.conf $(DESTDIR)$(TMPFILESDIR)/holdfast.conf
	install -d $(DESTDIR)$(DATADIR)/holdfast
	install -m 644 node/packaging/holdfast.rules.yml node/packaging/holdfast-dashboard.json node/packaging/fail2ban-*.conf \
		$(DESTDIR)$(DATADIR)/holdfast
	install -m 755 $(addprefix node/packaging/,check_holdfast import-mail read-smart) $(DESTDIR)$(DATADIR)/holdfast
	node/packaging/install-webmail $(BUILT)/webmail $(DESTDIR)$(DATADIR)/holdfast/webmail
	for page in LICENSE *.md docs/*.md docs/*/*.md; do \
		install -D -m 644 $$page $(DESTDIR)$(DOCDIR)/$$page && \
		sed -i 's|/usr/local/share/holdfast|$(DATADIR)/holdfast|g' $(DESTDIR)$(DOCDIR)/$$page || exit 1; \
	done
	if [ -d $(LICENCES) ]; then install -m 644 $(LICENCES)/* $(DESTDIR)$(DOCDIR); else \
		echo "The licences of the libraries are not installed, because there is no $(LICENCES). make release writes them." >&2; \
	fi
	install -m 644 docs/*.png $(DESTDIR)$(DOCDIR)/docs
	install -m 644 docs/reference/openapi.json $(DESTDIR)$(DOCDIR)/docs/reference
	install -d $(addprefix $(DESTDIR),$(MANDIR)/man1 $(MANDIR)/man8 $(BASHDIR) $(ZSHDIR) $(FISHDIR))
	$(BUILT)/holdfast --quiet man --out $(DESTDIR)$(MANDIR)/man1
	$(BUILT)/holdfast-node --man >$(DESTDIR)$(MANDIR)/man8/holdfast-node.8
	$(BUILT)/holdfast completion bash >$(DESTDIR)$(BASHDIR)/holdfast
	$(BUILT)/holdfast completion zsh >$(DESTDIR)$(ZSHDIR)/_holdfast
	$(BUILT)/holdfast completion fish >$(DESTDIR)$(FISHDIR)/holdfast.fish

# Directories are left out, so that unpacking changes none that is there.
tarball:
	umask 022 && stage=$$(mktemp -d) && trap 'rm -rf "$$stage"' EXIT && \
	$(MAKE) --no-print-directory install DESTDIR="$$stage" && \
	(cd "$$stage" && find . ! -type d -print0) | \
	tar -C "$$stage" --null --files-from=- --owner=root:0 --group=root:0 -czf $(TARBALL)

deb:
	umask 022 && stage=$$(mktemp -d) && trap 'rm -rf "$$stage"' EXIT && \
	$(MAKE) --no-print-directory install DESTDIR="$$stage/debian/holdfast" PREFIX=/usr ZSHDIR=/usr/share/zsh/vendor-completions && \
	node/packaging/deb/build "$$stage" $(DEB)

# It collects the licences itself, so that a release has them whatever is in BUILT. DIST gets nothing until all files are made.
dist:
	umask 022 && work=$$(mktemp -d) && trap 'rm -rf "$$work"' EXIT && mkdir "$$work/out" && \
	version=$$($(BUILT)/holdfast --version) && version=$${version#holdfast } && architecture=$$(dpkg --print-architecture) && \
	node/packaging/licences $(BUILT)/webmail "$$work/licences" && \
	$(MAKE) --no-print-directory deb tarball BUILT=$(BUILT) LICENCES="$$work/licences" \
		DEB="$$work/out/holdfast_$${version}_$$architecture.deb" \
		TARBALL="$$work/out/holdfast-$$version-linux-$$(uname -m).tar.gz" && \
	cp "$$work/licences/dependencies.txt" "$$work/out" && \
	(cd "$$work/out" && sha256sum -- * >../SHA256SUMS) && \
	mkdir -p $(DIST) && mv -f "$$work"/out/* "$$work/SHA256SUMS" $(DIST)

advisories:
	@command -v cargo-deny >/dev/null || { echo "There is no cargo-deny. Install it: cargo install --locked cargo-deny" >&2; exit 1; }
	cargo deny --locked check

# The list of fields only grows, so that a test notices when one has gone.
API_FIELDS := node/crates/administration/admin-api/released-fields.txt
api-docs: build
	$(DEBUG)/holdfast api openapi >docs/reference/openapi.json
	$(DEBUG)/holdfast api reference >docs/reference/api.md
	node/packaging/commands-page $(DEBUG)/holdfast >docs/reference/commands.md
	$(DEBUG)/holdfast api fields | LC_ALL=C sort -u -o $(API_FIELDS) $(API_FIELDS) -

demo-steps:
	@echo "The first make demo takes about 26 minutes on two cores at 2 GHz. Later ones build only what has changed."
	@echo "  1. install missing system packages, and download the libraries    about 1 minute"
	@echo "  2. compile RocksDB                                                3 minutes"
	@echo "  3. build webmail                                                  under 1 minute"
	@echo "  4. compile the two programs                                       22 minutes"
	@echo "  5. start three nodes, and print how to reach them                 under 1 minute"

demo: demo-steps build
	@exec $(CARGO_TARGET_DIR)/debug/holdfast demo --sample-mail

# Compiles every program and every tier of tests, so that CI lints them all.
build-tests: build-all
	cargo test --workspace --locked --no-run
	cargo test --workspace --locked --no-run --test '*'

# The tiers are test targets of Cargo; docs/developer/testing.md says what belongs where.
test: build
	.ci/test
	$(NPM) test -- tests/unit/*.test.ts
	@printf '\nThe quick tests have passed. These tiers have not run:\n'
	@$(OTHER_TIERS)

CORPUS_TIER := $(if $(wildcard ../shared/corpus),--test corpus)

test-system: as-root deps-test build-all
	.ci/test --test system $(CORPUS_TIER)
	$(NPM) test -- tests/browser/walk.test.ts tests/browser/walls.test.ts
	$(if $(CORPUS_TIER),,@echo "The tests of make test-corpus are left out, because there is no ../shared/corpus.")

test-corpus: with-corpus as-root deps-test build-all
	.ci/test --test corpus

test-long: as-root deps-test build-all
	.ci/test --test long $(if $(CORPUS_TIER),,-- --skip _of_the_corpus_)
	$(if $(CORPUS_TIER),,@echo "The long test on real mail is left out, because there is no ../shared/corpus.")

# These refuse before anything is installed or compiled.
.PHONY: as-root with-corpus
as-root:
	@[ "$$(id -u)" -eq 0 ] || { echo "These tests need root. Those of make test do not." >&2; exit 1; }

with-corpus:
	$(if $(CORPUS_TIER),,$(error These tests need real mail and stored data in ../shared, and there is no ../shared/corpus))

# The table of scenarios. Each is a target, and has these fields:
#   help         its line in `make help`, which adds the defaults, the packages and the need for root
#   defaults     variables that the command line or the environment may set otherwise
#   build        the targets to make first
#   packages     the sets of `.ci/packages` to install after that
#   environment  variables to export to the commands
#   paths        variables to export as absolute paths, since the commands change the directory
#   root         set if it needs root
#   measures     set if it only measures, so that `make release-check` leaves it out
#   run          its commands
DEBUG = $(CARGO_TARGET_DIR)/debug
CHAOS = $(DEBUG)/chaos
CLIENTS = chaos-tests/clients
SCRIPTS = chaos-tests/scenarios
# With FROM=COMMIT, $(BUILD_OLDER) builds the programs of that commit, and sets the shell variable `older` to their directory.
# FROM=DIRECTORY takes programs that are already built.
BUILD_OLDER = $(if $(FROM),older=$$(.ci/older $(FROM)) && )

SCENARIOS := webmail-test
webmail-test.help = test webmail in Chromium and Firefox; SCREENSHOTS=DIR saves pictures, CORPUS=DIR also opens these messages
webmail-test.build = deps-test build
webmail-test.packages = firefox
webmail-test.paths = SCREENSHOTS CORPUS
webmail-test.run = $(NPM) test -- tests/browser/*.test.ts

SCENARIOS += console-test
console-test.help = use the console in Chromium, and time its pages with ACCOUNTS=50000; SCREENSHOTS=DIR saves pictures
console-test.build = deps-test build
console-test.paths = SCREENSHOTS
console-test.run = $(NPM) test -- tests/console/*.test.ts

SCENARIOS += webmail-bench
webmail-bench.help = measure webmail beside Roundcube with MESSAGES=100000 RUNS=7; CLUSTER=DIR keeps the mail for the next run
webmail-bench.build = release
webmail-bench.packages = roundcube
webmail-bench.environment = HOLDFAST_PROGRAMS=$(abspath $(CARGO_TARGET_DIR)/release)
webmail-bench.paths = CLUSTER
webmail-bench.measures = yes
webmail-bench.run = $(NPM) test -- tests/bench/main.ts

SCENARIOS += bench
bench.help = measure every goal and its floor beside Dovecot, in over an hour; ARGS=mixed is one part, ARGS=--help lists them; \
	FROM=66f3db8 compares rate and CPU with the programs of that commit, and FROM=DIR with those in that directory; \
	PROGRAMS=DIR measures these in place of a release build
bench.defaults = ARGS=all
bench.build = deps-bench build-all $(if $(PROGRAMS),,release)
bench.environment = BENCH_PROGRAMS=$(abspath $(or $(PROGRAMS),$(CARGO_TARGET_DIR)/release))
bench.measures = yes
bench.run = $(BUILD_OLDER)$(DEBUG)/bench $(ARGS)$(if $(FROM), --beside "$$older")

SCENARIOS += bench-micro
bench-micro.help = count instructions of the hot paths; fails if one costs 10 % more; ARGS=--update takes the new counts
bench-micro.build = deps-micro
bench-micro.run = cargo run --locked --profile micro -p benches -- micro $(ARGS)

SCENARIOS += profile
profile.help = measure where the CPU of the nodes goes, with ARGS="delivery --servers three-nodes"
profile.build = build-all release
profile.environment = BENCH_PROGRAMS=$(CARGO_TARGET_DIR)/release
profile.measures = yes
profile.run = benches/profile $(DEBUG)/bench $(ARGS)

SCENARIOS += chaos
chaos.help = inject faults into real clusters on /dev/fuse while mail arrives; HARM="kill power-cut" selects faults, \
	and ARGS=--careless adds a careless administrator
chaos.defaults = SEED=1 RUNS=1 ROUNDS=20 NODES=3
chaos.build = build-all
chaos.root = yes
chaos.run = $(CHAOS) campaign --seed $(SEED) --runs $(RUNS) --rounds $(ROUNDS) --nodes $(NODES) $(addprefix --harm ,$(HARM)) $(ARGS)

SCENARIOS += soak
soak.help = serve all protocols on full shelves, with faults, backups and a careless administrator, and check that nothing leaks
soak.defaults = SEED=1 MINUTES=120
soak.build = deps-test build-all
soak.root = yes
soak.run = $(CHAOS) soak --seed $(SEED) --minutes $(MINUTES)

SCENARIOS += openings
openings.help = open a shelf on /dev/fuse under each single fault of a read, a write, a listing or a file
openings.defaults = SEED=1
openings.build = build-all
openings.root = yes
define openings.run
$(CHAOS) openings --seed $(SEED) $(ARGS)
OPENING_FAULTS_ALL=1 cargo test --workspace --locked --test system faults::opening
endef

PARSEDMARC = $(CARGO_TARGET_DIR)/parsedmarc
SCENARIOS += routes
routes.help = send mail by every route to Postfix, with DNSSEC, DANE and MTA-STS; exchange reports with parsedmarc and OpenDMARC
routes.build = build-all
routes.packages = routes opendmarc
routes.root = yes
define routes.run
$(CHAOS) routes
python3 -m venv $(PARSEDMARC)
$(PARSEDMARC)/bin/pip install --quiet parsedmarc==11.3.0
/usr/bin/python3 -B $(SCRIPTS)/reports_outgoing.py $(HOLDFAST_PROGRAMS) $(PARSEDMARC)/bin/parsedmarc
/usr/bin/python3 -B $(SCRIPTS)/features.py $(HOLDFAST_PROGRAMS) reports-incoming opendmarc
endef

SCENARIOS += beside-postfix
beside-postfix.help = compare how Holdfast and Postfix handle unusual mail, inbound and outbound
beside-postfix.build = build-all
beside-postfix.packages = routes
beside-postfix.root = yes
beside-postfix.run = $(CHAOS) beside-postfix

SCENARIOS += shared-domain
shared-domain.help = share a domain with Postfix, and send between both halves, to unknown addresses and in a loop
shared-domain.build = build
shared-domain.packages = routes
shared-domain.root = yes
shared-domain.run = python3 -B $(SCRIPTS)/shared_domain.py $(HOLDFAST_PROGRAMS)

SCENARIOS += sign-in-test
sign-in-test.help = sign in with Chromium, by a second factor, a passkey and OpenID Connect at Glewlwyd
sign-in-test.build = build
sign-in-test.packages = browser
sign-in-test.root = yes
sign-in-test.run = /usr/bin/python3 -B $(SCRIPTS)/sign_in_browser.py $(HOLDFAST_PROGRAMS)

SCENARIOS += lists-test
lists-test.help = post to a mailing list with members behind Postfix while nodes are killed, and verify DMARC for each kind of copy
lists-test.defaults = SEED=1 ROUNDS=20
lists-test.build = build
lists-test.packages = lists
lists-test.root = yes
define lists-test.run
python3 -B $(SCRIPTS)/lists.py $(HOLDFAST_PROGRAMS) kills $(ROUNDS) $(SEED)
/usr/bin/python3 -B $(SCRIPTS)/lists_dmarc.py $(HOLDFAST_PROGRAMS)
python3 -B $(SCRIPTS)/lists.py $(HOLDFAST_PROGRAMS) dnsbl
endef

JMAP_LIBRARIES = $(CARGO_TARGET_DIR)/jmap-clients
SCENARIOS += jmap-clients
jmap-clients.help = use JMAP with jmapc, jmap-jam and jmap-client; CORPUS=DIR also compares with Cyrus
jmap-clients.build = build
jmap-clients.packages = jmap
jmap-clients.root = yes
define jmap-clients.run
python3 -m pip install --quiet --upgrade --target $(JMAP_LIBRARIES)/python jmapc==0.4.0
npm install --silent --prefix $(JMAP_LIBRARIES) jmap-jam@0.13.1 eventsource@5
cp $(CLIENTS)/jmap/with_jam.mjs $(JMAP_LIBRARIES)
cargo build --locked --manifest-path $(CLIENTS)/jmap/with-crate/Cargo.toml --target-dir $(JMAP_LIBRARIES)
$(if $(CORPUS),env -C $(SCRIPTS) python3 -B -m peers.cyrus)
python3 -B $(SCRIPTS)/jmap_clients.py $(HOLDFAST_PROGRAMS) $(JMAP_LIBRARIES) $(CORPUS)
endef

CALDAV_TESTER = $(CARGO_TARGET_DIR)/caldav-tester
SCENARIOS += carddav-clients
carddav-clients.help = sync address books and calendars with Thunderbird, vdirsyncer and Evolution while nodes are killed
carddav-clients.defaults = SEED=1
carddav-clients.build = build
carddav-clients.packages = carddav
carddav-clients.root = yes
define carddav-clients.run
python3 -B $(SCRIPTS)/carddav_clients.py $(HOLDFAST_PROGRAMS) $(SEED)
python3 -m venv $(CALDAV_TESTER)
$(CALDAV_TESTER)/bin/pip install --quiet caldav-server-tester==1.7.0 caldav==3.7.0 vobject==0.9.15
$(CALDAV_TESTER)/bin/python -B $(SCRIPTS)/caldav_cyrus.py $(HOLDFAST_PROGRAMS)
endef

SCENARIOS += sharing-clients
sharing-clients.help = compare ACL commands with Dovecot, share folders with Roundcube, Thunderbird and neomutt, and kill nodes during MOVE and a case
sharing-clients.defaults = SEED=1
sharing-clients.build = build
sharing-clients.packages = sharing
sharing-clients.root = yes
sharing-clients.run = /usr/bin/python3 -B $(SCRIPTS)/sharing_clients.py $(HOLDFAST_PROGRAMS) $(SEED)

API_TOOLS = $(CARGO_TARGET_DIR)/api-tools
SCENARIOS += api-test
api-test.help = use the HTTP API with schemathesis, a generated client and the tool, and kill nodes between audit record and outcome
api-test.build = build
api-test.packages = api
api-test.root = yes
define api-test.run
python3 -m venv $(API_TOOLS)
$(API_TOOLS)/bin/pip install --quiet 'schemathesis==4.32.*' 'openapi-spec-validator==0.9.*' 'openapi-python-client==0.29.*'
python3 -B $(SCRIPTS)/api.py $(HOLDFAST_PROGRAMS) $(API_TOOLS)/bin/python
endef

SCENARIOS += migration-campaign
migration-campaign.help = migrate from Dovecot while owners work and either side fails
migration-campaign.defaults = SEED=1 RUNS=200
migration-campaign.build = deps-test build
migration-campaign.root = yes
migration-campaign.run = python3 -B $(SCRIPTS)/migration_campaign.py $(HOLDFAST_PROGRAMS) $(SEED) $(RUNS)

SCENARIOS += phased-move
phased-move.help = move accounts in three phases from a throttling Dovecot and a Postfix that shares the domain, while people work
phased-move.defaults = SEED=1 ACCOUNTS=50
phased-move.build = build
phased-move.packages = routes
phased-move.root = yes
phased-move.run = python3 -B $(SCRIPTS)/phased_move.py $(HOLDFAST_PROGRAMS) $(SEED) $(ACCOUNTS)

SCENARIOS += import-rights
import-rights.help = import random access control lists from Dovecot, and compare everybody's rights
import-rights.defaults = SEED=1 FOLDERS=60
import-rights.build = deps-test build
import-rights.root = yes
import-rights.run = python3 -B $(SCRIPTS)/import_rights.py $(HOLDFAST_PROGRAMS) $(SEED) $(FOLDERS)

SCENARIOS += mailman-test
mailman-test.help = import a list from Mailman 3 and use it in Chromium; SCREENSHOTS=DIR saves pictures
mailman-test.build = build
mailman-test.packages = lists browser
mailman-test.root = yes
mailman-test.run = /usr/bin/python3 -B $(SCRIPTS)/lists_browser.py $(HOLDFAST_PROGRAMS) $(SCREENSHOTS)

SCENARIOS += active-directory
active-directory.help = copy accounts from a Samba domain controller, through resets, locks and an outage
active-directory.build = build
active-directory.packages = samba
active-directory.root = yes
active-directory.run = python3 -B $(SCRIPTS)/ldap_source.py $(HOLDFAST_PROGRAMS) samba

SCENARIOS += unix-logins
unix-logins.help = log in through PAM with sssd and with nslcd while a node is killed
unix-logins.build = build
unix-logins.packages = unix-logins
unix-logins.root = yes
unix-logins.run = python3 -B $(SCRIPTS)/unix_logins.py $(HOLDFAST_PROGRAMS)

SCENARIOS += simulate
simulate.help = simulate clusters under faults; ARGS=--moves moves accounts, ARGS="--scale 3,30,300" counts messages, \
	and ARGS=--careless adds a careless administrator
simulate.defaults = SEED=1 RUNS=20
simulate.build = build-all
simulate.run = $(CHAOS) simulate --seed $(SEED) --runs $(RUNS) $(ARGS)

SCENARIOS += restores
restores.help = restore a cluster from copies of its archive with one bad file, after moves of accounts
restores.defaults = SEED=1 RUNS=40
restores.build = build
restores.root = yes
restores.run = python3 -B $(SCRIPTS)/restore_campaign.py $(HOLDFAST_PROGRAMS) $(SEED) $(RUNS)

SCENARIOS += imap-model
imap-model.help = check IMAP sessions against a model, in the simulator; ARGS=--real kills real nodes instead
imap-model.defaults = SEED=1 RUNS=1000
imap-model.build = build-all
imap-model.run = $(CHAOS) imap-model --seed $(SEED) --runs $(RUNS) $(ARGS)

SCENARIOS += jmap-model
jmap-model.help = the same with JMAP clients beside them, some of which follow changes; also with ARGS=--real
jmap-model.defaults = SEED=1 RUNS=1000
jmap-model.build = build-all
jmap-model.run = $(CHAOS) imap-model --jmap --seed $(SEED) --runs $(RUNS) $(ARGS)

SCENARIOS += outages
outages.help = report how long writes stall when a leader or a distant site fails, and the lag of a standby; HARM is link-cut, kill or hang
outages.defaults = HARM=link-cut TIMES=20
outages.build = build-all
outages.packages = sites
outages.root = yes
define outages.run
$(CHAOS) outages --harm $(HARM) --times $(TIMES)
python3 -B $(SCRIPTS)/sites_apart.py $(HOLDFAST_PROGRAMS) $(ARGS)
endef

SCENARIOS += balance
balance.help = rebalance five real nodes with unequal shelves and accounts, and check that they fill evenly
balance.build = build-all
balance.run = $(CHAOS) balance

SCENARIOS += upgrade-test
upgrade-test.help = upgrade a real cluster while mail comes in, and go back; FROM=66f3db8 starts from the programs of that commit, \
	and FROM=DIR from those in that directory
upgrade-test.build = build-all
upgrade-test.run = $(BUILD_OLDER)$(CHAOS) upgrade$(if $(FROM), --older "$$older")

SCENARIOS += strict-receiver
strict-receiver.help = break each DNS record for sending, and test with a receiver as strict as large providers
strict-receiver.build = deps-test build-all
strict-receiver.root = yes
strict-receiver.run = $(CHAOS) strict-receiver

SCENARIOS += quickstart-test
quickstart-test.help = run holdfast quickstart with the real package, sshd, Rspamd and ClamAV, and a cluster from the container image
quickstart-test.build = build-all
quickstart-test.packages = filters containers
quickstart-test.root = yes
define quickstart-test.run
$(CHAOS) quickstart
/usr/bin/python3 -B $(SCRIPTS)/containers.py $(HOLDFAST_PROGRAMS)
endef

SCENARIOS += package-test
package-test.help = install the package with quickstart on three fresh machines of each Debian release in SUITES, under real systemd
package-test.defaults = SUITES=bookworm,trixie
package-test.build = build
package-test.packages = nspawn
package-test.root = yes
package-test.run = python3 -B $(SCRIPTS)/debian_package.py $(HOLDFAST_PROGRAMS) $(SUITES)

SCENARIOS += cargo-install-test
cargo-install-test.help = install the last commit with cargo install --git, as the README does, and run a cluster with these programs
cargo-install-test.build = packages
cargo-install-test.root = yes
cargo-install-test.run = python3 -B $(SCRIPTS)/cargo_install.py

SCENARIOS += proxies
proxies.help = run a cluster behind nginx and HAProxy as the manual configures them, and its outgoing HTTPS through Tinyproxy
proxies.build = build
proxies.packages = proxies
proxies.root = yes
define proxies.run
/usr/bin/python3 -B $(SCRIPTS)/reverse_proxies.py $(HOLDFAST_PROGRAMS)
/usr/bin/python3 -B $(SCRIPTS)/http_proxy.py $(HOLDFAST_PROGRAMS)
endef

SCENARIOS += accidents
accidents.help = check that status, plugin and page name each accident; FROM=c425f3e upgrades despite problems
accidents.build = deps-test build-all
accidents.root = yes
accidents.run = $(BUILD_OLDER)$(CHAOS) accidents $(if $(FROM),--older "$$older",$(ARGS))

SCENARIOS += fuzz
fuzz.help = fuzz the parsers, frames and records, each for SECONDS; TARGETS="imap mime" selects; continues an interrupted run
fuzz.defaults = SECONDS=300
fuzz.build = deps
fuzz.run = chaos-tests/fuzz/run $(SECONDS) $(TARGETS)

define NEWLINE


endef

# The rule for the scenario $1.
define scenario_rule
.PHONY: $1
$(foreach default,$($1.defaults),$(eval $1: $(subst =, ?= ,$(default))))
$(foreach variable,$($1.environment),$(eval $1: export $(variable)))
$(foreach path,$($1.paths),$(eval $1: override export $(path) := $(abspath $($(path)))))
$1: $($1.build)
	$$(foreach set,$($1.packages),@.ci/packages $$(set)$$(NEWLINE))
	$$($1.run)
endef
$(foreach name,$(SCENARIOS),$(eval $(call scenario_rule,$(name))))

scenario_help = $($1.help)$(if $($1.defaults),; defaults: $($1.defaults))$(if $($1.root),; needs root)$(if $($1.packages),; \
	installs the programs that it names)

TIERS := test test-system test-long
test-system.root = yes
test-long.root = yes
RELEASE_CHECKS = $(TIERS) $(foreach name,$(SCENARIOS),$(if $($(name).measures),,$(name)))
VERSION = $(shell sed -n '/^\[workspace.package\]/,/^$$/s/^version = "\(.*\)"/\1/p' Cargo.toml)

# Variables on the command line, such as FROM or SEED, reach every scenario. So each set of them has its own results.
RELEASE_SETTINGS = $(sort $(filter-out ONLY=% CARGO_TARGET_DIR=%,$(foreach variable,$(.VARIABLES),$(if \
	$(findstring command line,$(origin $(variable))),$(variable)=$(subst $() ,_,$($(variable)))))) $(addprefix PROGRAMS=,$(PROGRAMS)))
RELEASE_RESULTS = $(CARGO_TARGET_DIR)/release-check/$(VERSION)$(if $(RELEASE_SETTINGS),-$(firstword $(shell echo '$(RELEASE_SETTINGS)' | cksum)))

release-check: $(if $(PROGRAMS),,release)
	@PROGRAMS=$(abspath $(or $(PROGRAMS),$(CARGO_TARGET_DIR)/release)) ONLY='$(ONLY)' \
		.ci/release-check $(RELEASE_RESULTS) $(foreach name,$(RELEASE_CHECKS),$(name)$(if $($(name).root),:root))

# Before the release build, which takes long.
ifneq ($(filter release-check,$(MAKECMDGOALS)),)
$(foreach name,$(filter-out $(RELEASE_CHECKS),$(ONLY)),$(error $(name) is no part of release-check: make help lists the scenarios))
endif
