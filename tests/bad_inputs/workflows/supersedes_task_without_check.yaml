# expect: 8:18 WORKFLOW_INVALID has no `verify` to supersede
name: x
repository: /srv/repo
tasks:
  - {id: old, run: make}
  - id: a
    run: make
    supersedes: [old]
