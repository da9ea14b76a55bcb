# expect: 7:15 WORKFLOW_INVALID the task sets the variable `NPM_TOKEN` twice
name: bad
tasks:
  - id: a
    run: make
    env: {NPM_TOKEN: x}
    secrets: [npm-token]
