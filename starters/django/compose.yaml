x-app: &app
  build: .
  restart: unless-stopped
  logging: {driver: local}
  env_file: .env
  environment:
    DEBUG: "false"
    DATABASE_URL: &database postgres://app:${POSTGRES_PASSWORD:?Set it in .env}@db:5432/app
    # starter:begin uploads
    UPLOAD_DIR: /uploads
  volumes: ["uploads:/uploads"]
  # starter:end uploads
  depends_on:
    dump: {condition: service_completed_successfully}

x-backup: &backup
  build: deploy
  init: true
  logging: {driver: local}
  env_file: .env
  environment:
    DATABASE_URL: *database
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
    db: {condition: service_healthy}

services:
  db:
    image: postgres:18
    restart: unless-stopped
    logging: {driver: local}
    environment:
      POSTGRES_USER: app
      POSTGRES_PASSWORD: ${POSTGRES_PASSWORD:?Set it in .env}
    volumes: ["db:/var/lib/postgresql"]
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

  # Runs at each `docker compose up`, before web migrates the database.
  dump:
    <<: *backup
    command: [sh, /deploy/backup.sh, --before-migration]

  backup:
    <<: *backup
    restart: unless-stopped
    command: [sh, /deploy/backup.sh]

volumes:
  db:
  caddy:
  # starter:begin uploads
  uploads:
  # starter:end uploads
