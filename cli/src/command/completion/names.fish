
# Completes names of the cluster where they fit.
function __fish_holdfast_has_names
    string match -q -- '-*' (commandline -ct); and return 1
    set -l before (commandline -opc | string replace -r '^~' $HOME)
    set -g __fish_holdfast_names ($before[1] completion fish -- $before 2>/dev/null)
    set -q __fish_holdfast_names[1]
end
complete -c holdfast -n __fish_holdfast_has_names -f -a '$__fish_holdfast_names'
complete -c holdfast -n __fish_holdfast_has_names -x -a '$__fish_holdfast_names' \
    -l shelf -l node -l postmaster -l default-domain -l alias-of
