# Completes names of the cluster where they fit, and else commands and options.
_holdfast() {
    # COMP_WORDS would split an address at its @.
    local line=${COMP_LINE:0:COMP_POINT} words name
    local typed=${line##*[ =]}
    local kept=${typed%"$2"}
    line=${line%"$typed"}
    read -a words <<<"${line%=}"
    words=("${words[@]/#\~/$HOME}")
    COMPREPLY=()
    if [[ $typed != -* ]]; then
        while IFS= read -r name; do
            [[ $name == "$typed"* ]] && printf -v name %q "${name#"$kept"}" && COMPREPLY+=("$name")
        done < <("${words[0]}" completion bash -- "${words[@]}" 2>/dev/null)
    fi
    ((${#COMPREPLY[@]})) || _holdfast_syntax "$@"
}
