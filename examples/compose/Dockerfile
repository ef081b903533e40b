# The images of compose.yaml. They are built from the root of the repository.

FROM golang:1.27 AS go-build
WORKDIR /src
COPY go.mod go.sum ./
COPY api api
COPY bench bench
COPY client/*.go client/
COPY cmd cmd
COPY config config
COPY gateway gateway
COPY hub hub
COPY internal internal
RUN CGO_ENABLED=0 go build -trimpath -o /out/starling ./cmd/starling
COPY examples/chat/cluster.yaml ./
RUN sed 's|//127.0.0.1:3001/|//chat:3001/|' cluster.yaml > /out/cluster.yaml
# A mistake in the settings stops the build, while the old gateway still serves. So does a secret
# that is not listed under x-secrets in compose.yaml. Only their names are needed here.
COPY examples/compose/compose.yaml ./
RUN sed -n '/^x-secrets:/,/^[a-z]/s/^  *\([A-Z][A-Z0-9_]*\):.*/\1=listed/p' compose.yaml > /out/.env
RUN /out/starling init --check /out/cluster.yaml || { echo "Correct cluster.yaml, or x-secrets in compose.yaml"; exit 1; }

FROM scratch AS gateway
COPY --from=go-build /etc/ssl/certs/ca-certificates.crt /etc/ssl/certs/
COPY --from=go-build /out/starling /usr/local/bin/
COPY --from=go-build /out/cluster.yaml /
ENV PATH=/usr/local/bin
USER 65532:65532
ENTRYPOINT ["starling"]

FROM node:26-slim AS chat
USER node
WORKDIR /home/node/client/js
COPY --chown=node client/js ./
RUN npm ci --ignore-scripts --no-audit --no-fund && node scripts/build.mjs
WORKDIR /home/node/client/ui
COPY --chown=node client/ui ./
RUN npm ci --ignore-scripts --no-audit --no-fund && node scripts/build.mjs
WORKDIR /home/node/examples/chat
COPY --chown=node examples/chat/package*.json ./
RUN npm ci --ignore-scripts --no-audit --no-fund
COPY --chown=node examples/chat ./
ARG DOMAIN
RUN VITE_STARLING_URL="wss://$DOMAIN/ws" npm run build
ENV NODE_ENV=production HOST=0.0.0.0
CMD ["node", "server.ts"]

FROM caddy:2 AS caddy
COPY examples/compose/Caddyfile /etc/caddy/Caddyfile
COPY --from=chat /home/node/examples/chat/dist /srv
