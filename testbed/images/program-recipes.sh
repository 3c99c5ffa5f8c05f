# shellcheck shell=bash
# One recipe for each image of programs.sh, with the user, entry point, paths, volumes and ports of the published one.
#
# The versions are those of Hearth's packages, or near them. Only Debian's testing release has Mosquitto and ntfy that new.
# It moves and keeps no earlier version, so these two are not pinned.

make_app_mosquitto() {
    use_debian forky 'mosquitto mosquitto-clients'
    # One library comes without the link that its installation would make.
    ldconfig -n "$UNPACKED"/usr/lib/*-linux-*
    add_programs usr/sbin/mosquitto usr/bin/mosquitto_{passwd,pub,sub}
    add_account mosquitto 1883 /var/empty /mosquitto /mosquitto/{config,data,log}
    import_program 'VOLUME /mosquitto/data /mosquitto/log' 'EXPOSE 1883' 'ENTRYPOINT ["/docker-entrypoint.sh"]' \
        'CMD ["/usr/sbin/mosquitto","-c","/mosquitto/config/mosquitto.conf"]'
}

make_app_ntfy() {
    use_debian forky ntfy
    add_programs usr/bin/ntfy
    import_program 'EXPOSE 80' 'ENTRYPOINT ["ntfy"]'
}

# Not every mirror of PyPI has the package's 3.9.2.
make_app_radicale() {
    add_python 3.13 curl
    add_programs usr/bin/curl
    pip_install 'radicale[bcrypt]==3.9.3'
    add_account radicale 1000 /var/lib/radicale /var/lib/radicale /app /app/bin
    ln -s /usr/local/bin/{python,radicale} "$ROOT/app/bin/"
    import_program 'USER radicale' 'WORKDIR /app' 'VOLUME /var/lib/radicale' 'EXPOSE 5232' \
        'ENTRYPOINT ["/app/bin/python","/app/bin/radicale"]' 'CMD ["--hosts","0.0.0.0:5232,[::]:5232"]'
}

make_app_node-red() {
    add_node curl
    add_programs usr/bin/curl
    add_account node-red 1000 /usr/src/node-red /usr/src/node-red /data
    npm_install /usr/src/node-red node-red@5.0.7
    import_program 'USER node-red' 'WORKDIR /usr/src/node-red' 'EXPOSE 1880' 'ENTRYPOINT ["./entrypoint.sh"]' \
        'ENV NODE_PATH=/usr/src/node-red/node_modules:/data/node_modules FLOWS=flows.json' \
        'HEALTHCHECK CMD curl --silent --output /dev/null http://127.0.0.1:1880/'
}

make_app_zigbee2mqtt() {
    add_node tini
    add_programs usr/bin/tini
    install -d "$ROOT/sbin"
    ln -s ../usr/bin/tini "$ROOT/sbin/"
    npm_install /app zigbee2mqtt@2.14.1
    cp -a "$ROOT/app/node_modules/zigbee2mqtt/." "$ROOT/app/"
    rm -r "$ROOT/app/node_modules/zigbee2mqtt"
    mkdir -p "$ROOT/app/data"
    import_program 'WORKDIR /app' 'ENV NODE_ENV=production' 'ENTRYPOINT ["docker-entrypoint.sh"]' \
        'CMD ["/sbin/tini","--","node","index.js"]'
}

# The image of linuxserver.io. It has no library, so the story takes an empty one of Calibre from /opt/testbed.
make_app_calibre-web() {
    add_python 3.12 'curl s6 libmagic1t64 libmagic-mgc'
    add_programs usr/bin/{curl,s6-{applyuidgid,supervise,svscan}} 'usr/lib/*-linux-*/libmagic.so.1' usr/lib/file/magic.mgc
    mkdir -p "$ROOT"/{usr/share/misc,lsiopy/bin,app/calibre-web,opt/testbed}
    ln -s ../../lib/file/magic.mgc "$ROOT/usr/share/misc/"
    ln -s /usr/local/bin/python3 "$ROOT/lsiopy/bin/"
    pip_install --no-binary flask-principal calibreweb==0.6.27
    add_account abc 911 /config /config
    (
        cd "$PROGRAM_FOLDER/trixie" || exit
        prepare_release "$PWD" trixie
        quietly apt-download-calibre apt-get "${RELEASE_OPTIONS[@]}" download calibre
        dpkg-deb --fsys-tarfile calibre_*.deb | tar --extract --to-stdout ./usr/share/calibre/metadata_sqlite.sql |
            "$ROOT/usr/local/bin/python" -c 'import sqlite3, sys; sqlite3.connect(sys.argv[1]).executescript(sys.stdin.read())' \
                "$ROOT/opt/testbed/metadata.db"
        rm calibre_*.deb
    )
    import_program 'VOLUME /config' 'EXPOSE 8083' 'WORKDIR /' 'ENV HOME=/root LANG=C.UTF-8' 'ENTRYPOINT ["/init"]'
}

make_app_changedetection() {
    add_python 3.11
    rm "$ROOT/bin/wget"
    pip_install --no-binary feedgen changedetection.io==0.60.10
    mkdir "$ROOT"/{app,datastore}
    ln -s /usr/local/bin/changedetection.io "$ROOT/app/changedetection.py"
    import_program 'WORKDIR /app' 'EXPOSE 5000' 'ENV PYTHONUNBUFFERED=1' 'ENTRYPOINT ["/docker-entrypoint.sh"]' \
        'CMD ["python","./changedetection.py","-d","/datastore"]'
}

# The published image downloads Homebridge at its first start. This one copies it from /opt/testbed.
# Not every mirror of npm has all libraries of the newer versions.
make_app_homebridge() {
    add_node 'curl s6'
    add_programs usr/bin/{curl,s6-{supervise,svscan}}
    npm_install /opt/homebridge/lib --install-strategy shallow homebridge-config-ui-x@5.10.0
    npm_install /opt/testbed --install-strategy shallow homebridge@2.1.0
    mkdir -p "$ROOT"/{opt/homebridge/bin,homebridge,home/homebridge,var/lib}
    ln -s /usr/local/bin/{node,npm} "$ROOT/opt/homebridge/bin/"
    ln -s /homebridge "$ROOT/var/lib/"
    import_program 'VOLUME /homebridge' 'WORKDIR /homebridge' 'EXPOSE 8581' 'ENTRYPOINT ["/init"]' \
        'ENV PATH=/opt/homebridge/bin:/usr/local/bin:/usr/bin:/bin HOME=/home/homebridge USER=root ENABLE_AVAHI=1' \
        'ENV HOMEBRIDGE_APT_PACKAGE=1 UIX_CUSTOM_PLUGIN_PATH=/var/lib/homebridge/node_modules'
}

# The published image has the libraries of all integrations. This one has those that a new home loads.
make_app_home-assistant() {
    local core=$ROOT/usr/local/lib/python3.14/site-packages/homeassistant
    add_python 3.14 'curl s6'
    add_programs usr/bin/{curl,s6-{supervise,svscan,svscanctl}}
    pip_install --no-deps homeassistant==2026.8.3
    python3 "$TESTBED/images/programs/home-assistant/opt/testbed/requirements.py" "$core" >"$ROOT/tmp/requirements.txt"
    # Two of those without a wheel are written in C and C++. The variables keep their builds short.
    SKIP_CYTHON=1 CFLAGS=-O0 CXXFLAGS=-O0 pip_install --constraint "$core/package_constraints.txt" \
        --requirement "$ROOT/tmp/requirements.txt" homeassistant \
        --no-binary={bluetooth-data-tools,cached-ipaddress,pymicro-vad,pyqrcode,pyric,pyspeex-noise,pyturbojpeg}
    # Other languages, old browsers and compressed copies are half of the image, and most of its files.
    find "$core" "$core/../hass_frontend" -type f \( -path '*/translations/*.json' ! -name 'en[.-]*' \
        -o -path '*/frontend_es5/*' -o -name '*.br' -o -name '*.gz' \) -delete
    mkdir "$ROOT/config"
    import_program 'WORKDIR /config' 'ENV LANG=C.UTF-8' 'ENTRYPOINT ["/init"]'
}

# Not every mirror of npm has all libraries of the package's 2.36.5.
make_app_n8n() {
    add_node tini
    add_programs usr/bin/tini
    npm_install /usr/local --global n8n@2.36.8
    # This library has no ready build in its package. Without optimisation it compiles in a fraction of the time.
    PATH=$ROOT/usr/local/bin:$PATH CPATH=$ROOT/usr/local/include CFLAGS=-O0 CXXFLAGS=-O0 \
        npm_config_nodedir=$ROOT/usr/local quietly sqlite-n8n \
        node "$ROOT/usr/local/lib/node_modules/npm/node_modules/node-gyp/bin/node-gyp.js" rebuild \
        --directory "$ROOT/usr/local/lib/node_modules/n8n/node_modules/sqlite3"
    # Sources and manuals are a large part of its files.
    find "$ROOT/usr/local/lib/node_modules" -type f \( -name '*.ts' -o -name '*.[cm]ts' -o -iname 'readme.md' \) -delete
    add_account node 1000 /home/node /home/node /home/node/.n8n
    import_program 'USER node' 'WORKDIR /home/node' 'EXPOSE 5678' 'ENV NODE_ENV=production N8N_RELEASE_TYPE=stable' \
        'ENTRYPOINT ["tini","--","/docker-entrypoint.sh"]'
}
