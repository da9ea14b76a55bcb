# expect: 8:9 WORKFLOW_INVALID a scenario must be a text
name: a
repository: /src/shop
tasks:
  - id: a
    run: make
    accept:
      - Sign-up: it works
