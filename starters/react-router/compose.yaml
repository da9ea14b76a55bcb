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
    # starter:begin uploads
    UPLOAD_DIR: /uploads
  volumes:
    - uploads:/uploads
  # starter:end uploads

x-backup: &backup
  <<: *service
  build: deploy
  init: true
  env_file: .env
  environment:
    DATABASE_URL: *database-url
    BACKUP_DIR: /backups
    # starter:begin uploads
    UPLOAD_DIR: /uploads
    # starter:end uploads
  volumes:
    - ./deploy:/deploy:ro
    - ./backups:/backups
    # starter:begin uploads
    - uploads:/uploads:nocopy
    # starter:end uploads
  depends_on:
    db:
      condition: service_healthy

services:
  db:
    <<: *service
    image: postgres:18
    environment:
      POSTGRES_USER: app
      POSTGRES_PASSWORD: ${POSTGRES_PASSWORD}
    volumes:
      - database:/var/lib/postgresql
    healthcheck:
      test: pg_isready -h 127.0.0.1 -U app
      interval: 5s
      retries: 12

  web:
    <<: *app
    # Loading the application checks its settings, so a release that cannot start does not migrate.
    command: sh -c "node build/server/index.js && node db/migrate.js && exec node server.js"
    depends_on:
      dump:
        condition: service_completed_successfully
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
    image: caddy:2-alpine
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

  # Runs at each `docker compose up`, before web migrates the database.
  dump:
    <<: *backup
    restart: "no"
    command: [sh, /deploy/backup.sh, --before-migration]

  backup:
    <<: *backup
    command: [sh, /deploy/backup.sh]

volumes:
  database:
  certificates:
  # starter:begin uploads
  uploads:
  # starter:end uploads
