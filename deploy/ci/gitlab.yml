# Reviews each merge request or branch with ez. Include it, and give the job an image with git, curl and the project's tools:
#
#   include:
#     - remote: https://HOST/OWNER/REPOSITORY/raw/v0.1.0/deploy/ci/gitlab.yml
#   ez-review:
#     image: python:3.15
#     variables: {EZ_PACKAGE: https://HOST/OWNER/REPOSITORY/releases/download/v0.1.0/ez-aigent-0.1.0-linux-x86_64.tar.gz}
ez-review:
  # GitLab starts no pipeline for .post alone, so this job only joins the project's own pipelines. A merge request
  # pipeline with no other job would count in place of a red branch pipeline. With no needs, it starts at once.
  stage: .post
  needs: []
  interruptible: true
  rules:
    - if: $CI_MERGE_REQUEST_IID
    - if: $CI_PIPELINE_SOURCE == "push" && $CI_COMMIT_BRANCH && $CI_COMMIT_BRANCH != $CI_DEFAULT_BRANCH
  variables:
    GIT_DEPTH: "0"
    EZ_FAIL_ON: "" # fault or finding; by default `finding` for a fork, and otherwise `fault`
    EZ_ARGUMENTS: "" # more options of `ez review`
    EZ_ALLOW: "" # what `ez env allow` takes, such as `registries`; forks get none of it
  cache:
    key: ez-review-$CI_MERGE_REQUEST_IID-$CI_COMMIT_REF_SLUG
    paths: [.ez-cache.tar]
    when: always
  script:
    - |
      home=$(mktemp -d)
      mkdir -m 700 "$home/program" "$home/data"
      curl --fail --silent --show-error --location --retry 3 --max-time 300 --output "$home/package.tar.gz" "${EZ_PACKAGE:?set it to the URL of a package of ez}"
      tar -xzf "$home/package.tar.gz" -C "$home/program" --strip-components=1
      export PATH="$home/program/bin:$PATH"
      ez doctor > /dev/null 2>&1 || export EZ_SANDBOX=landlock
      export EZ_DATA="$home/data"
    - |
      # A file that the change itself brings is no cache.
      if [ -f .ez-cache.tar ] && [ -z "$(git ls-files .ez-cache.tar)" ]; then tar -xpf .ez-cache.tar -C "$EZ_DATA" || true; fi
      rm -rf .ez-cache.tar ez-report .git/ez/reviews
      mkdir -p .git/ez "$EZ_DATA/reviews" "$EZ_DATA/environments"
      mv "$EZ_DATA/reviews" .git/ez/reviews
    - |
      usual=finding
      [ "$CI_MERGE_REQUEST_SOURCE_PROJECT_ID" != "$CI_MERGE_REQUEST_PROJECT_ID" ] || usual=fault
      [ $usual = finding ] || for what in $EZ_ALLOW; do ez env allow "$what" < /dev/null; done
      change=
      if [ -z "$CI_MERGE_REQUEST_IID" ]; then
        git fetch --quiet origin "+refs/heads/$CI_DEFAULT_BRANCH:refs/remotes/origin/$CI_DEFAULT_BRANCH"
        change="refs/remotes/origin/$CI_DEFAULT_BRANCH...HEAD"
      fi
      status=0
      ez review $change --plain --fail-on "${EZ_FAIL_ON:-$usual}" --report ez-report $EZ_ARGUMENTS < /dev/null || status=$?
      ez down > /dev/null 2>&1 || true
      tar -cf .ez-cache.tar -C "$EZ_DATA" environments -C "$PWD/.git/ez" reviews || rm -f .ez-cache.tar
      exit $status
  artifacts:
    when: always
    expose_as: ez review
    paths: [ez-report/summary.md]
    reports: {codequality: ez-report/code-quality.json}
