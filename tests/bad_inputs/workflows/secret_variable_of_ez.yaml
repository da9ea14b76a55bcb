# expect: 6:15 WORKFLOW_INVALID the variable of a secret cannot be `EZ_RUN`
name: bad
tasks:
  - id: a
    run: make
    secrets: [ez-run]
