FROM postgres:18
RUN apt-get update && apt-get install -y --no-install-recommends ca-certificates curl restic rsync && rm -rf /var/lib/apt/lists/*
