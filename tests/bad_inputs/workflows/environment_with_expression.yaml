# expect: 7:18 WORKFLOW_INVALID `environment` cannot hold
name: a
repository: /src/shop
tasks:
  - id: a
    run: make
    environment: {setup: "make ${{ run.id }}"}
