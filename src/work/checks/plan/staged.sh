#!/bin/sh
# Comes before a pre-commit hook, and gives it a repository of its own in which the change is staged: the one
# at /git is read-only. Without $EZ_STAGED_FROM, the change is what an agent has not committed.
EZ_GIT=$(command -v git) || { echo 'git: command not found'; exit 127; }
EZ_STAGE=$(mktemp -d)
export EZ_GIT EZ_STAGE
ez_head=$(git rev-parse HEAD)
ez_from=${EZ_STAGED_FROM:-$ez_head}
mkdir -p "$EZ_STAGE/bin" "$EZ_STAGE/git/refs/heads" "$EZ_STAGE/git/objects/info" "$EZ_STAGE/git/hooks"
cp -p "$(git rev-parse --git-path index)" "$EZ_STAGE/git/index"
for ez_name in shallow info; do [ ! -e /git/$ez_name ] || cp -R /git/$ez_name "$EZ_STAGE/git"; done
echo /git/objects > "$EZ_STAGE/git/objects/info/alternates"
echo 'ref: refs/heads/ez/work' > "$EZ_STAGE/git/HEAD"
{
  grep -v hooksPath /git/config
  printf '[core]\nworktree = /workspace\n[user]\nname = Ez Aigent\nemail = ez@localhost\n'
} > "$EZ_STAGE/git/config"
# Not by GIT_DIR alone: lint-staged unsets it, and it would mislead tests that make repositories.
cat > "$EZ_STAGE/bin/git" << 'END'
#!/bin/sh
while [ "$1" = -C ]; do cd "$2" || exit; shift 2; done
case " $* " in *' init '* | *' clone '*) exec "$EZ_GIT" "$@" ;; esac
case $("$EZ_GIT" rev-parse --absolute-git-dir 2> /dev/null) in /git/*) export GIT_DIR="$EZ_STAGE/git" ;; esac
exec "$EZ_GIT" "$@"
END
chmod +x "$EZ_STAGE/bin/git"
PATH=$EZ_STAGE/bin:/workspace/node_modules/.bin:$PATH
[ -n "${EZ_STAGED_FROM:-}" ] || git add -A
if [ -s /ez/staged-entries ]; then
  ez_tree=$(
    export GIT_INDEX_FILE="$EZ_STAGE/index"
    git read-tree "$ez_from" && git update-index -z --index-info < /ez/staged-entries && git write-tree
  )
  ez_from=$(git commit-tree -m before -p "$ez_from" "$ez_tree")
fi
git update-ref HEAD "$ez_from"
[ -z "${EZ_HOOK_FILE:-}" ] || git --literal-pathspecs checkout -q "$EZ_HOOK_COMMIT" -- "$EZ_HOOK_FILE"
