# ez test examples/release/ssh.yaml
tests:
  - name: a good release stays
    inputs: {repo: ., host: shop@example.org, url: "http://example.org"}
    tasks: {name: {output: new}, previous: {output: old}}
    decisions: {approve: approve}
    expect:
      state: succeeded
      order: [build, approve, previous, deploy, smoke]
      tasks: {restore: skipped}

  - name: a failed smoke test restores the previous release
    inputs: {repo: ., host: shop@example.org, url: "http://example.org"}
    tasks: {name: {output: new}, previous: {output: old}, smoke: {fail: COMMAND_FAILED}}
    decisions: {approve: approve}
    expect: {state: failed, order: [smoke, restore], tasks: {restore: succeeded}}

  - name: so does a deployment whose worker is lost, and it is not started twice
    inputs: {repo: ., host: shop@example.org, url: "http://example.org"}
    tasks: {name: {output: new}, previous: {output: old}, deploy: {lost: true}}
    decisions: {approve: approve}
    expect:
      state: failed
      tasks: {deploy: {state: failed, attempts: 1}, smoke: cancelled, restore: succeeded}

  - name: a rollback that fails three times waits for a person
    inputs: {repo: ., host: shop@example.org, url: "http://example.org"}
    tasks: {name: {output: new}, previous: {output: old}, smoke: {fail: COMMAND_FAILED}, restore: {fail: COMMAND_FAILED}}
    decisions: {approve: approve}
    expect: {state: waiting, tasks: {restore: {state: paused, attempts: 3}}}

  - name: a rejected release touches nothing
    inputs: {repo: ., host: shop@example.org, url: "http://example.org"}
    tasks: {name: {output: new}, previous: {output: old}}
    decisions: {approve: reject}
    expect: {state: failed, tasks: {previous: cancelled, deploy: cancelled, restore: skipped}}
