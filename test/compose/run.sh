#!/usr/bin/env bash
# Tests examples/compose with a Docker of its own, in namespaces without a network.
#
# No public registry is needed: a local one has stand-ins for the images golang, node, postgres and
# caddy. They are almost empty, and runc.sh mounts this machine's programs and caches into them. So
# this tests our files, but not the official images, and no certificate from Let's Encrypt.
set -euo pipefail
. "$(dirname "$0")/../../hack/lib.sh"

buildx=0.33.0

# await COMMAND... runs a command until it succeeds, for up to a minute.
await() {
  for _ in {1..600}; do
    if "$@" >/dev/null 2>&1; then return; fi
    sleep 0.1
  done
  die "$* still fails after a minute: $(cat "$HOME"/*.log)"
}

# fill_npm_cache downloads the packages of the chat, unless it has done so for the same ones.
fill_npm_cache() {
  local wanted package
  wanted=$(cat client/{js,ui}/package-lock.json examples/chat/package-lock.json | sha256sum)
  [ "$(cat "$NPM_CACHE/filled" 2>/dev/null)" != "$wanted" ] || return 0
  for package in client/js client/ui examples/chat; do
    mkdir -p "$temp/packages/$package"
    cp "$package/package-lock.json" "$temp/packages/$package"
    jq 'del(.scripts)' "$package/package.json" >"$temp/packages/$package/package.json"
    (cd "$temp/packages/$package" && PATH=$NODE:$PATH \
      npm ci --cache "$NPM_CACHE" --prefer-offline --ignore-scripts --no-audit --no-fund --loglevel error)
  done
  echo "$wanted" >"$NPM_CACHE/filled"
  chown -R 1000 "$NPM_CACHE" # the user node
}

# prepare gets everything that needs the network, and continues in the namespaces.
prepare() {
  [ "$(id -u)" = 0 ] || die "starting containers needs root"
  for program in curl docker dockerd ip jq micromamba runc wget; do
    has "$program" || die "$program is missing"
  done
  temp=$(mktemp -d)
  trap 'rm -rf "$temp"' EXIT
  CADDY=$(conda caddy caddy=2.11.2)
  COMPOSE=$(conda compose docker-compose=5.5.1 "docker-buildx=$buildx")
  NODE=$(conda node nodejs=26)
  POSTGRES=$(conda postgresql-18 postgresql=18.6)
  CRANE=$(tool_path crane)
  NPM_REGISTRY=$(PATH=$NODE:$PATH npm config get registry)
  NPM_CACHE=${XDG_CACHE_HOME:-$HOME/.cache}/starling/compose-npm
  RUNC=$(command -v runc)
  read -r GOROOT GOCACHE GOMODCACHE <<<"$(go env GOROOT GOCACHE GOMODCACHE | xargs)"
  export CADDY COMPOSE NODE POSTGRES CRANE NPM_CACHE NPM_REGISTRY RUNC GOROOT GOCACHE GOMODCACHE

  say "filling the caches"
  CGO_ENABLED=0 go build -trimpath -o /dev/null ./cmd/starling
  go test -c -tags compose -o "$temp/test" ./test/compose
  fill_npm_cache
  HOME=$temp unshare --net --pid --fork --kill-child --mount-proc test/compose/run.sh inside
}

# stand_in NAME PROGRAMS INSTRUCTION... publishes an image with a folder of programs in its PATH.
stand_in() {
  local image=$registry/library/$1
  printf '%s\n' "FROM scratch" "ADD root.tar /" "ENV STAND_IN=1 PATH=$2:/usr/bin:/usr/sbin" "${@:3}" |
    docker build --quiet --tag "$image" --file - "$HOME/stand-in" >/dev/null
  docker push --quiet "$image"
}

stand_ins() {
  local root=$HOME/root
  mkdir -p "$root"/{etc/ssl/certs,home/node,srv,tmp,var/lib/postgresql}
  for folder in bin lib lib64 sbin; do ln -s "usr/$folder" "$root/$folder"; done
  printf '%s\n' root:x:0:0::/root:/bin/sh postgres:x:999:999::/:/bin/sh node:x:1000:1000::/home/node:/bin/sh >"$root/etc/passwd"
  printf '%s\n' root:x:0: postgres:x:999: node:x:1000: >"$root/etc/group"
  cp /etc/ssl/certs/ca-certificates.crt "$root/etc/ssl/certs"
  cp test/compose/postgres.sh "$root"
  chmod -R a+rX "$root"
  chmod 1777 "$root/tmp"
  chown 1000:1000 "$root/home/node"
  chown 999:999 "$root/var/lib/postgresql"
  mkdir "$HOME/stand-in"
  tar -C "$root" -cf "$HOME/stand-in/root.tar" .

  stand_in golang:1.27 "$GOROOT/bin" "ENV GOCACHE=$GOCACHE GOMODCACHE=$GOMODCACHE GOPROXY=off" \
    "ENV GOFLAGS=\"${GOFLAGS:-}\""
  stand_in node:26-slim "$NODE" "ENV npm_config_cache=/npm npm_config_offline=true npm_config_registry=$NPM_REGISTRY"
  stand_in caddy:2 "$CADDY" "ENV XDG_DATA_HOME=/data XDG_CONFIG_HOME=/config" \
    'CMD ["caddy", "run", "--config", "/etc/caddy/Caddyfile", "--adapter", "caddyfile"]'
  stand_in postgres:18-trixie "$POSTGRES" "ENV PGDATA=/var/lib/postgresql/18/docker" "VOLUME /var/lib/postgresql" \
    "STOPSIGNAL SIGINT" 'ENTRYPOINT ["setpriv", "--reuid=999", "--regid=999", "--clear-groups", "bash", "/postgres.sh"]'
}

inside() {
  ip link set lo up
  mount -t tmpfs tmpfs /run # for Docker
  registry=127.0.0.1:5000
  "$CRANE" registry serve --address "$registry" >"$HOME/registry.log" 2>&1 &

  mkdir -p "$HOME/bin" "$HOME/.docker/cli-plugins"
  ln -s "$PWD/test/compose/runc.sh" "$HOME/bin/runc"
  ln -s "$COMPOSE/docker-compose" "$HOME/.docker/cli-plugins"
  # Compose checks the version of Buildx, which conda-forge's build leaves out.
  cat >"$HOME/.docker/cli-plugins/docker-buildx" <<END
#!/bin/sh
[ "\$1" = docker-cli-plugin-metadata ] || exec "$COMPOSE/docker-buildx" "\$@"
"$COMPOSE/docker-buildx" "\$1" | jq '.Version = "v$buildx"'
END
  chmod +x "$HOME/.docker/cli-plugins/docker-buildx"
  # The mounts, as SOURCE:DESTINATION:MODE. Docker passes no variables on to runc.
  for folder in /usr "$GOROOT" "$GOMODCACHE" "${CADDY%/bin}" "${NODE%/bin}" "${POSTGRES%/bin}"; do
    echo "$folder:$folder:ro"
  done >"$HOME/bin/mounts"
  printf '%s\n' "$GOCACHE:$GOCACHE:rw" "$NPM_CACHE:/npm:rw" >>"$HOME/bin/mounts"
  ln -s "$RUNC" "$HOME/bin/real-runc"

  # The test stops and starts Docker with this script, as a reboot would.
  export DOCKER_HOST=unix://$HOME/docker.sock
  cat >"$HOME/bin/start-docker" <<END
#!/bin/sh
PATH=$HOME/bin:\$PATH dockerd --host "$DOCKER_HOST" --data-root "$HOME/docker" --pidfile "$HOME/docker.pid" \
  --registry-mirror "http://$registry" >>"$HOME/docker.log" 2>&1 &
END
  chmod +x "$HOME/bin/start-docker"
  "$HOME/bin/start-docker"
  await curl --fail "http://$registry/v2/"
  await docker info

  say "publishing the stand-ins"
  stand_ins

  say "following docs/one-server.md"
  cd test/compose
  "$HOME/test" -test.v -test.timeout 30m
}

if [ "${1:-}" = inside ]; then inside; else prepare; fi
