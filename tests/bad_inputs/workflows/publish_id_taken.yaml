# expect: 4:10 WORKFLOW_INVALID `publish` adds tasks
name: x
repository: /r
publish: {pull_request: {}}
tasks:
  - {id: pr-open, run: x}
