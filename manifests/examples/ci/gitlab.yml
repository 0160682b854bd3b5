# Save this file as .gitlab-ci.yml.
# It applies on the default branch, plans each merge request, and reports drift on a schedule.
# It runs on temporary runners, with the state in a cache. See "settle help ci".
variables:
  SETTLE_STATE_DIR: $CI_PROJECT_DIR/.settle-state
  GIT_DEPTH: "0"
  FF_DISABLE_UMASK_FOR_DOCKER_EXECUTOR: "true"
default:
  before_script: [chmod -R go-w .]
apply:
  rules:
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH && $CI_PIPELINE_SOURCE != "schedule"
  resource_group: settle-site
  timeout: 1h
  cache: {key: settle-site, paths: [.settle-state], when: always}
  script:
    - settle apply --stream --run-timeout 45m --on-missing-state refresh --report html=settle.html --report junit=settle.xml
  artifacts:
    when: always
    paths: [settle.html]
    reports: {junit: settle.xml}

# A fork could hide any command in a guard, so its plan runs no guards.
fork:
  rules:
    - if: $CI_MERGE_REQUEST_IID && $CI_MERGE_REQUEST_SOURCE_PROJECT_ID != $CI_PROJECT_ID
  script:
    - settle validate
    - settle plan --no-guards

# Adds the plan to the merge request as a note. SETTLE_TOKEN is a token for GitLab's API.
plan:
  rules:
    - if: $CI_MERGE_REQUEST_IID && $CI_MERGE_REQUEST_SOURCE_PROJECT_ID == $CI_PROJECT_ID
  cache: {key: settle-site, paths: [.settle-state], policy: pull}
  script:
    - settle plan --report markdown=plan.md
  after_script:
    - notes=$CI_API_V4_URL/projects/$CI_PROJECT_ID/merge_requests/$CI_MERGE_REQUEST_IID/notes
    - 'curl --fail --silent --show-error --header "PRIVATE-TOKEN: $SETTLE_TOKEN" --data-urlencode body@plan.md "$notes"'

# Exit code 2 means drift, which becomes a warning.
drift:
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
  cache: {key: settle-site, paths: [.settle-state], policy: pull}
  script: settle plan --detailed-exitcode --report junit=settle.xml
  allow_failure: {exit_codes: [2]}
  artifacts:
    when: always
    reports: {junit: settle.xml}
