# expect: 4:29 WORKFLOW_INVALID no agent that writes could follow up
name: x
repository: /r
publish: {pull_request: {}, follow_up: {tries: 2}}
tasks:
  - {id: a, run: x}
