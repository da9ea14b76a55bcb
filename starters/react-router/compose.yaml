x-database-url: &database-url postgres://app:${POSTGRES_PASSWORD:?Set POSTGRES_PASSWORD in .env}@db:5432/app

x-service: &service
  restart: unless-stopped
  logging:
    driver: local

x-app: &app
  <<: *service
  build: .
  init: true
  env_file: .env
  environment:
    DATABASE_URL: *database-url

services:
  db:
    <<: *service
    image: postgres:17-alpine
    environment:
      POSTGRES_USER: app
      POSTGRES_PASSWORD: ${POSTGRES_PASSWORD}
    volumes:
      - database:/var/lib/postgresql/data
    healthcheck:
      test: pg_isready -h 127.0.0.1 -U app
      interval: 5s
      retries: 12

  web:
    <<: *app
    command: sh -c "node db/migrate.js && exec node server.js"
    depends_on:
      db:
        condition: service_healthy
    healthcheck:
      test: ["CMD", "node", "-e", "fetch('http://127.0.0.1:3000/health').then((r) => process.exit(r.ok ? 0 : 1))"]
      interval: 10s
      start_period: 60s

  worker:
    <<: *app
    command: node build/worker/worker.js
    depends_on:
      web:
        condition: service_healthy

  proxy:
    <<: *service
    image: caddy:2.10-alpine
    environment:
      DOMAIN: ${DOMAIN:?Set DOMAIN in .env}
    ports:
      - "80:80"
      - "443:443"
    volumes:
      - ./deploy/Caddyfile:/etc/caddy/Caddyfile:ro
      - certificates:/data
    depends_on:
      - web

  backup:
    <<: *service
    image: postgres:17-alpine
    init: true
    command: sh /deploy/backup.sh
    environment:
      DATABASE_URL: *database-url
      BACKUP_DIR: /backups
      BACKUP_KEEP: ${BACKUP_KEEP:-14}
    volumes:
      - ./deploy:/deploy:ro
      - ./backups:/backups
    depends_on:
      web:
        condition: service_healthy

volumes:
  database:
  certificates:
