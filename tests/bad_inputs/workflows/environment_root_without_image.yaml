# expect: 7:18 WORKFLOW_INVALID needs an `image`
name: a
repository: /src/shop
tasks:
  - id: a
    run: make
    environment: {setup_as: root}
