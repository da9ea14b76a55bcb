# expect: 6:32 WORKFLOW_INVALID `agree`
name: x
tasks:
  - id: a
    run: make
    quorum: {agents: 5, agree: 2}
