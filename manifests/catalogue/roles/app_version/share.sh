# shellcheck shell=bash
# Turns each shared path into a link to the data directory, HOME. It runs as the application's user, in a new checkout.
# SHARED_DIRECTORIES and SHARED_FILES have one path on each line.

fail() {
  echo "$1"
  exit 1
}

make_parents() {
  local path=$1
  local parent
  parent=$(dirname -- "$path")
  if [[ $(realpath -m -- "$parent")/ != "$(pwd -P)"/* ]]; then
    fail "$path lies below a link, or below another shared path"
  fi
  mkdir -p -- "$parent" "$HOME/$parent"
}

# copy_once PATH [OPTION OF CP]: the first commit that has the path gives it its content.
copy_once() {
  local path=$1
  if [[ -e $path && ! -e $HOME/$path ]]; then
    cp -a "${@:2}" -- "$path" "$HOME/$path"
  fi
}

# A later commit adds only directories. Its files would bring back those that the program has deleted.
add_directories() {
  local path=$1
  local directory
  find "./$path" -type d -print0 | while IFS= read -r -d '' directory; do
    if [[ -e $HOME/$directory || -L $HOME/$directory ]]; then
      continue
    fi
    if ! mkdir -- "$HOME/$directory"; then
      echo "@note=the directory ${directory#./} of the commit could not be created in $HOME"
    fi
  done
}

link() {
  local path=$1
  rm -rf -- "$path"
  ln -s -- "$HOME/$path" "$path"
}

share_directory() {
  local path=$1
  make_parents "$path"
  copy_once "$path"
  if [[ ! -e $HOME/$path ]]; then
    mkdir -- "$HOME/$path"
  elif [[ -d $path ]]; then
    add_directories "$path"
  fi
  link "$path"
}

share_file() {
  local path=$1
  make_parents "$path"
  if [[ -d $path ]]; then
    fail "$path is a directory: move it from shared_files to shared"
  fi
  if [[ -d $HOME/$path ]]; then # the path was under shared before; rmdir refuses a directory with data
    rmdir -- "$HOME/$path" || fail "$HOME/$path is a directory: move it away, or move $path from shared_files to shared"
  fi
  copy_once "$path" -H # the copy of a relative link would lead nowhere
  link "$path"
}

mapfile -t directories < <(printf %s "$SHARED_DIRECTORIES")
for path in "${directories[@]}"; do
  share_directory "$path"
done

mapfile -t files < <(printf %s "$SHARED_FILES")
for path in "${files[@]}"; do
  share_file "$path"
done
