# Completes names of the cluster where they fit, and else commands and options.
_holdfast() {
    local -a before names
    before=(${${(Q)words[1,CURRENT-1]}/#\~/$HOME})
    [[ $PREFIX == -* ]] || names=(${(f)"$($before[1] completion zsh -- $before 2>/dev/null)"})
    compadd -a names || _holdfast_syntax "$@"
}
