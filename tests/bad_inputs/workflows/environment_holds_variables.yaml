# expect: 7:5 WORKFLOW_INVALID `environment` says what is installed; variables are `env`
name: a
repository: /src/shop
tasks:
  - id: a
    run: make
    environment: {NODE_ENV: test}
