# ez test examples/release/kubernetes.yaml
tests:
  - name: a good release stays
    inputs: {repo: ., image: example.org/shop, url: "http://example.org"}
    tasks: {name: {output: r2}, push: {output: new}, previous: {output: old}}
    decisions: {approve: approve}
    expect:
      state: succeeded
      order: [build, approve, push, previous, deploy, smoke]
      tasks: {restore: skipped}

  - name: a failed smoke test restores the previous release
    inputs: {repo: ., image: example.org/shop, url: "http://example.org"}
    tasks: {name: {output: r2}, push: {output: new}, previous: {output: old}, smoke: {fail: COMMAND_FAILED}}
    decisions: {approve: approve}
    expect: {state: failed, order: [smoke, restore], tasks: {restore: succeeded}}

  - name: so does a deployment whose worker is lost, and it is not started twice
    inputs: {repo: ., image: example.org/shop, url: "http://example.org"}
    tasks: {name: {output: r2}, push: {output: new}, previous: {output: old}, deploy: {lost: true}}
    decisions: {approve: approve}
    expect:
      state: failed
      tasks: {deploy: {state: failed, attempts: 1}, smoke: cancelled, restore: succeeded}

  - name: a rollback that fails three times waits for a person
    inputs: {repo: ., image: example.org/shop, url: "http://example.org"}
    tasks: {name: {output: r2}, push: {output: new}, previous: {output: old}, smoke: {fail: COMMAND_FAILED}, restore: {fail: COMMAND_FAILED}}
    decisions: {approve: approve}
    expect: {state: waiting, tasks: {restore: {state: paused, attempts: 3}}}

  - name: a rejected release touches nothing
    inputs: {repo: ., image: example.org/shop, url: "http://example.org"}
    tasks: {name: {output: r2}, push: {output: new}, previous: {output: old}}
    decisions: {approve: reject}
    expect: {state: failed, tasks: {previous: cancelled, deploy: cancelled, restore: skipped}}
