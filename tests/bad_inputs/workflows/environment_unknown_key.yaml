# expect: 7:19 WORKFLOW_INVALID `setups`
name: a
repository: /src/shop
tasks:
  - id: a
    run: make
    environment: {setups: make}
