# expect: 7:18 WORKFLOW_INVALID there is no task `old`
name: x
repository: /srv/repo
tasks:
  - id: a
    run: make
    supersedes: [old]
