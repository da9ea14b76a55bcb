# expect: 7:5 WORKFLOW_INVALID an `environment` needs a workspace
name: a
repository: /src/shop
tasks:
  - id: a
    run: make
    environment: {setup: make}
    workspace: none
