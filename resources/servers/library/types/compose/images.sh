# shellcheck shell=sh
# Compares images with their registry. That downloads no image, so a plan can do it.

# buildx prints the digest of the tag. docker manifest prints the ids of its images.
ask_registry() {
  case $1 in
  localhost[:/]* | 127.*) insecure=true ;; # as the daemon treats them
  *) insecure=false ;;
  esac
  docker buildx imagetools inspect "$1" 2>/dev/null || docker manifest inspect --verbose --insecure="$insecure" "$1" 2>&1
}

# compare_images prints "moved IMAGE PLATFORM" or "unknown IMAGE REASON". It leaves out the images that
# are missing, named by a digest, or made on this machine.
compare_images() {
  compose config --images | grep -v @ | sort -u | while read -r image; do
    facts=$(docker image inspect --format '{{if .RepoDigests}}{{.Os}}/{{.Architecture}} {{.Id}} {{range .RepoDigests}}{{.}} {{end}}{{end}}' "$image" 2>/dev/null) || continue
    [ -n "$facts" ] || continue
    if ! answer=$(ask_registry "$image"); then
      echo "unknown $image $(printf '%s\n' "$answer" | head -n 1)"
    elif ! printf '%s\n' "$answer" | grep -qF "$(echo "$facts" | grep -o 'sha256:[0-9a-f]*')"; then
      echo "moved $image ${facts%% *}"
    fi
  done
}

report_images() {
  compare_images | sed -E '
    s/^moved ([^ ]+) .*/@drift=the registry has another \1\n@lasting=it replaces the image \1/
    s/^unknown ([^ ]+) /@warning=cannot ask the registry for \1: /'
}

pull_images() {
  compare_images | while read -r verdict image platform; do
    [ "$verdict" != moved ] || docker pull --quiet --platform "$platform" "$image"
  done
}
