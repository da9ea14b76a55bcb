# expect: 3:1 WORKFLOW_INVALID `publish` has no meaning without `repository`
name: x
publish: {pull_request: {}}
tasks:
  - {id: a, run: x}
