# expect: 7:25 WORKFLOW_INVALID did you mean `pypi`
name: a
repository: /src/shop
tasks:
  - id: a
    run: make
    sandbox: {network: [pipy]}
