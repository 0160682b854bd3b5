# settle type test runs these cases. Scripts run with sh -e in a temporary directory, which is
# also HOME. A case that changes anything outside of that directory has to say machine: true.
- name: a note through its life
  resources: |
    - example:
        - hello: {text: good morning}
  verify: grep -x 'good morning' .cache/settle-notes/hello  # after each apply
  drift: echo edited >.cache/settle-notes/hello  # settle has to notice and repair this
  then:
    - resources: |
        - example:
            - hello: {text: good night}
      shows: [good morning → good night]  # in the plan
      verify: grep -x 'good night' .cache/settle-notes/hello
  pruned: test ! -e .cache/settle-notes/hello  # after the resource has left the manifest

- name: a note that was made by hand
  by_hand: mkdir -p .cache/settle-notes; echo 'good morning' >.cache/settle-notes/hello
  resources: |
    - example:
        - hello: {text: good morning}
