#!/bin/bash
# Asterisk from Debian 14 in a chroot, on 127.0.10.1. Needs root and about 700 MB.
#
#   asterisk.sh install               MIRROR overrides debootstrap's Debian mirror
#   asterisk.sh start                 prints the process ID
#   asterisk.sh start-centre AGENTS   the same, with a queue, its agents and CDRs
#   asterisk.sh cli COMMAND
#   asterisk.sh stop
#
# PEERS is the folder that holds the chroot.
set -euo pipefail

here=$(cd "$(dirname "$0")" && pwd)
root=${PEERS:-${TMPDIR:-/tmp}/peers}/forky
config=/etc/bench
data=$root/var/ast

# The mounts are private to the command, so none is left behind.
in_root() {
    env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin LANG=C.UTF-8 DEBIAN_FRONTEND=noninteractive \
        unshare --mount sh -ec '
            for folder in proc dev sys; do mount --bind "/$folder" "$0/$folder"; done
            exec chroot "$0" "$@"' "$root" "$@"
}

cli() { in_root asterisk -C $config/asterisk.conf -rx "$*"; }

fail() {
    echo "asterisk.sh: $*" >&2
    exit 1
}

install() {
    command -v debootstrap >/dev/null || fail "install debootstrap first"
    mkdir -p "$root"
    # An older debootstrap has no script for this release. That of sid is the same.
    [ -x "$root/bin/sh" ] || debootstrap --variant=minbase forky "$root" "${MIRROR:-}" sid
    # Keeps the package from starting its service.
    printf '#!/bin/sh\nexit 101\n' >"$root/usr/sbin/policy-rc.d"
    chmod +x "$root/usr/sbin/policy-rc.d"
    in_root apt-get install -y --no-install-recommends asterisk asterisk-modules
}

configure() {
    [ -x "$root/usr/sbin/asterisk" ] || fail "Asterisk is not installed in $root"
    ! cli core show uptime &>/dev/null || fail "Asterisk is already running"
    rm -rf "${root:?}$config" "${data:?}"/{log,rec}
    mkdir -p "$root$config" "$data"/{spool,run,log/cdr-csv,rec,prompts}
    cp "$here"/asterisk/*.conf "$root$config"
    # A 1 kHz tone in the calls' codec, A-law, so that playing it needs no transcoding.
    for seconds in 1 5 8; do
        printf '\x34\x21\x21\x34\xb4\xa1\xa1\xb4%.0s' $(seq $((1000 * seconds))) \
            >"$data/prompts/prompt$seconds.alaw"
    done
}

add_centre() {
    cp "$here/centre/cdr.conf" "$root$config"
    for file in extensions modules pjsip queues; do
        cat "$here/centre/$file.conf" >>"$root$config/$file.conf"
    done
    for agent in $(seq 2000 $((1999 + $1))); do
        printf '%s\n' "[$agent](agent)" "auth = $agent" "aors = $agent" "[$agent](agent-aor)" \
            "[$agent](agent-auth)" "username = $agent" >>"$root$config/pjsip.conf"
        echo "member => PJSIP/$agent" >>"$root$config/queues.conf"
    done
}

start() {
    ulimit -n "$(ulimit -Hn)"
    in_root asterisk -C $config/asterisk.conf
    for _ in {1..100}; do
        sleep 0.3
        if [[ $(cli core waitfullybooted 2>&1) == *"fully booted"* ]]; then
            cat "$data/run/asterisk.pid"
            return
        fi
    done
    fail "Asterisk did not start; see $data/log/messages"
}

case ${1:-} in
install) install ;;
start) configure; start ;;
start-centre) configure; add_centre "${2:?the number of agents}"; start ;;
cli) cli "${@:2}" ;;
stop) cli core stop now; rm -rf "${data:?}"/rec/* ;;
*) sed -n '2,10s/^# \?//p' "$0" >&2; exit 2 ;;
esac
