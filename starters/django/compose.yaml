x-app: &app
  build: .
  restart: unless-stopped
  logging: {driver: local}
  env_file: .env
  environment:
    DEBUG: "false"
    DATABASE_URL: &database postgres://app:${POSTGRES_PASSWORD:?Set it in .env}@db:5432/app
  depends_on:
    db: {condition: service_healthy}

services:
  db:
    image: postgres:17
    restart: unless-stopped
    logging: {driver: local}
    environment:
      POSTGRES_USER: app
      POSTGRES_PASSWORD: ${POSTGRES_PASSWORD:?Set it in .env}
    volumes: ["db:/var/lib/postgresql/data"]
    healthcheck:
      test: [CMD, pg_isready, --host=127.0.0.1, --username=app]
      interval: 5s
      retries: 20

  web:
    <<: *app

  worker:
    <<: *app
    command: [python, manage.py, worker]

  proxy:
    image: caddy:2
    restart: unless-stopped
    logging: {driver: local}
    environment:
      DOMAIN: ${DOMAIN:?Set it in .env}
    ports: ["80:80", "443:443"]
    volumes: ["./deploy/Caddyfile:/etc/caddy/Caddyfile:ro", "caddy:/data"]
    depends_on: [web]

  backup:
    image: postgres:17
    restart: unless-stopped
    logging: {driver: local}
    init: true
    command: [sh, /deploy/backup.sh]
    environment:
      DATABASE_URL: *database
      BACKUP_DIR: /backups
    volumes: ["./deploy:/deploy:ro", "./backups:/backups"]
    depends_on:
      db: {condition: service_healthy}

volumes:
  db:
  caddy:
