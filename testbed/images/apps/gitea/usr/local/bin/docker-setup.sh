#!/bin/sh
# The first start writes the default settings. Every start applies the variables GITEA__section__KEY to them.
set -e
mkdir -p "$HOME" "$GITEA_CUSTOM" "$GITEA_TEMP"
chmod 700 "$HOME" "$GITEA_CUSTOM" "$GITEA_TEMP"
[ -e "$GITEA_APP_INI" ] || cat /etc/templates/app.ini >"$GITEA_APP_INI"
settings=$(awk '
    function add_to(section,    name, parts) {
        for (name in ENVIRON)
            if (split(name, parts, "__") == 3 && parts[1] == "GITEA" && parts[2] == section)
                print parts[3] " = " ENVIRON[name]
        seen[section] = 1
    }
    /^\[/ { print; section = substr($1, 2, length($1) - 2); add_to(section); next }
    !(("GITEA__" section "__" $1) in ENVIRON) { print }
    END {
        for (name in ENVIRON)
            if (split(name, parts, "__") == 3 && parts[1] == "GITEA" && !(parts[2] in seen)) {
                print "[" parts[2] "]"
                add_to(parts[2])
            }
    }' "$GITEA_APP_INI")
printf '%s\n' "$settings" >"$GITEA_APP_INI"
