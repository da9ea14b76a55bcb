# A server and a worker: docs/operate/deploy.md
name: ez

x-ez: &ez
  build: {context: ../../build/packages, dockerfile: ../../deploy/container/Containerfile}
  init: true
  restart: unless-stopped
  read_only: true
  tmpfs: ["/tmp:exec"]
  cap_drop: [ALL]
  stop_grace_period: 1m

services:
  server:
    <<: *ez
    # Without TLS, since only the worker and this machine's loopback reach it.
    command: [up, --listen, ":7878", --tls, "off", --host, server, --public-url, "http://127.0.0.1:7878", --agents, "0"]
    ports: ["127.0.0.1:7878:7878"]
    environment: [ANTHROPIC_API_KEY, OPENAI_API_KEY, GEMINI_API_KEY]
    volumes: ["data:/var/lib/ez", "repositories:/srv/ez"]
    security_opt: ["no-new-privileges:true"]
    healthcheck:
      test: [CMD, ez, ps, --server, "http://127.0.0.1:7878", --token-file, /var/lib/ez/token]
      interval: 5s
      start_period: 1m

  worker:
    <<: *ez
    command: [agent, --server, "http://server:7878", --token-file, /mnt/server/token, --type, "${EZ_TYPES:-exec}"]
    depends_on:
      server: {condition: service_healthy}
    volumes: [/var/lib/ez, "data:/mnt/server:ro", "repositories:/srv/ez"]
    # Each task gets a sandbox of its own, with namespaces, a /proc and a network. The engine's profiles forbid that.
    security_opt: ["no-new-privileges:true", seccomp=unconfined, apparmor=unconfined, systempaths=unconfined]
    devices: [/dev/net/tun]

volumes:
  data:
  repositories:
