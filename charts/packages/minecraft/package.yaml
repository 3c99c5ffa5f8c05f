apiVersion: hearth.dev/v1
kind: Package
metadata: { name: minecraft }
spec:
  version: 2026.8.1-4
  follow: "*.*.*-java25"
  confirmUpdates:
    - olderThan: 2026.8.1-4
      reason: >-
        Add everyone whom you whitelisted or made an operator in the game to the lists in the app's configuration. Those
        lists replace the game's lists at every start.
  releaseNotes: >-
    Removing a player or an operator in the app's configuration takes effect. If the game version is LATEST, set it to
    the version that you play, so that a restart can't convert the world.
  title: Minecraft
  summary: Your own Minecraft world for family and friends
  description: |
    A server for Minecraft: Java Edition. In the game, choose Multiplayer and enter this server's address. Unless you
    list the allowed players, anyone who owns the game and can reach the server can join.
  icon: minecraft
  categories: [Games]
  links:
    homepage: https://www.minecraft.net
    source: https://github.com/itzg/docker-minecraft-server
    documentation: https://docker-minecraft-server.readthedocs.io
  mainService: minecraft
  memory: 1536Mi
  healthDeadlineSeconds: 900
  permissions:
    ports:
      - { name: game, containerPort: 25565, protocol: TCP, hostPort: 25565, reason: Players connect to this port }
  questions:
    - name: EULA
      title: I accept the Minecraft EULA
      help: Read it at aka.ms/MinecraftEULA. The server won't start unless you accept it.
      type: Boolean
      default: "true"
    - name: GAME_MODE
      title: Game mode
      type: Choice
      default: survival
      choices:
        - { value: survival, title: Survival }
        - { value: creative, title: Creative }
        - { value: adventure, title: Adventure }
    - name: DIFFICULTY
      title: Difficulty
      type: Choice
      default: easy
      choices:
        - { value: peaceful, title: Peaceful }
        - { value: easy, title: Easy }
        - { value: normal, title: Normal }
        - { value: hard, title: Hard }
    - name: GAME_VERSION
      title: Game version
      help: All players need the same version. A newer version converts the world permanently, and LATEST can do so at any restart.
      type: Text
      default: "26.2"
      required: true
    - name: WHITELIST
      title: Allowed players (whitelist)
      help: Comma-separated player names. If you have never entered any, anyone can join.
      type: Text
      default: ""
    - name: OPS
      title: Operators (players who can use commands)
      help: Comma-separated player names. Changes made in the game last only until the next start.
      type: Text
      default: ""
    - name: GAME_MEMORY
      title: Server memory
      help: 1G is enough for a few players, 4G for many. The machine needs 1 GB more than this.
      type: Text
      default: 1G
  firstSignIn:
    note: "In Minecraft: Java Edition, choose Multiplayer and enter this server's IP address."
  data:
    - { path: ./world, class: State }
  translations:
    - en: Your own Minecraft world for family and friends
      de: Deine eigene Minecraft-Welt für Familie und Freunde
      es: Tu propio mundo de Minecraft para familia y amigos
      fr: Votre propre monde Minecraft pour la famille et les amis
    - en: "A server for Minecraft: Java Edition. In the game, choose Multiplayer and enter this server's address. Unless you list the allowed players, anyone who owns the game and can reach the server can join."
      de: Ein Server für die Java Edition von Minecraft. Wähle im Spiel Mehrspieler und gib die Adresse dieses Servers ein. Solange du keine Spieler nennst, dürfen alle mitspielen, die den Server erreichen und das Spiel besitzen.
      es: Un servidor para la Java Edition de Minecraft. En el juego, elige Multijugador y escribe la dirección de este servidor. Si no indicas los jugadores, puede entrar cualquiera que llegue al servidor y tenga el juego.
      fr: Un serveur pour l’édition Java de Minecraft. Dans le jeu, choisissez Multijoueur et saisissez l’adresse de ce serveur. Si vous ne nommez pas les joueurs, toute personne qui atteint le serveur et possède le jeu peut le rejoindre.
    - en: I accept the Minecraft EULA
      de: Ich akzeptiere die Minecraft-EULA
      es: Acepto el EULA de Minecraft
      fr: J’accepte le CLUF de Minecraft
    - en: Read it at aka.ms/MinecraftEULA. The server won't start unless you accept it.
      de: Lies sie unter aka.ms/MinecraftEULA. Ohne Zustimmung startet der Server nicht.
      es: Léela en aka.ms/MinecraftEULA. Sin aceptarla, el servidor no se inicia.
      fr: Lisez-la sur aka.ms/MinecraftEULA. Sans votre accord, le serveur ne démarre pas.
    - en: Game mode
      de: Spielmodus
      es: Modo de juego
      fr: Mode de jeu
    - en: Survival
      de: Überleben
      es: Supervivencia
      fr: Survie
    - en: Creative
      de: Kreativ
      es: Creativo
      fr: Créatif
    - en: Adventure
      de: Abenteuer
      es: Aventura
      fr: Aventure
    - en: Difficulty
      de: Schwierigkeit
      es: Dificultad
      fr: Difficulté
    - en: Peaceful
      de: Friedlich
      es: Pacífica
      fr: Paisible
    - en: Easy
      de: Einfach
      es: Fácil
      fr: Facile
    - en: Normal
      de: Normal
      es: Normal
      fr: Normale
    - en: Hard
      de: Schwer
      es: Difícil
      fr: Difficile
    - en: Game version
      de: Version des Spiels
      es: Versión del juego
      fr: Version du jeu
    - en: All players need the same version. A newer version converts the world permanently, and LATEST can do so at any restart.
      de: Alle Spieler brauchen dieselbe Version. Eine höhere wandelt die Welt endgültig um, und LATEST kann das bei jedem Start tun.
      es: Todos los jugadores necesitan la misma versión. Una más alta convierte el mundo para siempre, y LATEST puede hacerlo en cualquier inicio.
      fr: Tous les joueurs ont besoin de la même version. Une version plus récente convertit le monde définitivement, et LATEST peut le faire à chaque démarrage.
    - en: Allowed players (whitelist)
      de: Zugelassene Spieler (Whitelist)
      es: Jugadores permitidos (lista blanca)
      fr: Joueurs autorisés (liste blanche)
    - en: Comma-separated player names. If you have never entered any, anyone can join.
      de: Ihre Namen im Spiel, durch Kommas getrennt. Wurde nie einer eingetragen, dürfen alle mitspielen.
      es: Sus nombres en el juego, separados por comas. Si nunca se ha escrito ninguno, pueden entrar todos.
      fr: Leurs noms dans le jeu, séparés par des virgules. Si aucun n’a jamais été saisi, tout le monde est autorisé.
    - en: Operators (players who can use commands)
      de: Operatoren (Spieler, die Befehle nutzen dürfen)
      es: Operadores (jugadores que pueden usar comandos)
      fr: Opérateurs (joueurs autorisés à utiliser les commandes)
    - en: Comma-separated player names. Changes made in the game last only until the next start.
      de: Ihre Namen im Spiel, durch Kommas getrennt. Änderungen im Spiel gelten nur bis zum nächsten Start.
      es: Sus nombres en el juego, separados por comas. Los cambios hechos en el juego solo duran hasta el próximo inicio.
      fr: Leurs noms dans le jeu, séparés par des virgules. Les changements faits dans le jeu ne durent que jusqu’au prochain démarrage.
    - en: Server memory
      de: Arbeitsspeicher des Servers
      es: Memoria del servidor
      fr: Mémoire du serveur
    - en: 1G is enough for a few players, 4G for many. The machine needs 1 GB more than this.
      de: 1G genügt für wenige Spieler, 4G für viele. Der Rechner braucht 1 GB mehr als das.
      es: 1G basta para pocos jugadores, y 4G para muchos. La máquina necesita 1 GB más que esto.
      fr: 1G suffit pour quelques joueurs, 4G pour beaucoup. La machine a besoin de 1 Go de plus.
    - en: "In Minecraft: Java Edition, choose Multiplayer and enter this server's IP address."
      de: Wähle in der Java Edition des Spiels Mehrspieler und gib die IP-Adresse dieses Servers ein.
      es: En la Java Edition del juego, elige Multijugador y escribe la dirección IP de este servidor.
      fr: Dans l’édition Java du jeu, choisissez Multijoueur et saisissez l’adresse IP de ce serveur.
    - en: Players connect to this port
      de: Spieler verbinden sich mit diesem Port
      es: Los jugadores se conectan a este puerto
      fr: Les joueurs se connectent à ce port
    - en: Add everyone whom you whitelisted or made an operator in the game to the lists in the app's configuration. Those lists replace the game's lists at every start.
      de: Trage alle, die du im Spiel auf die Whitelist gesetzt oder zu Operatoren gemacht hast, in die Listen in der Konfiguration der App ein. Diese Listen ersetzen bei jedem Start die des Spiels.
      es: Añade a las listas de la configuración de la app a quienes hayas puesto en la lista blanca o nombrado operadores en el juego. Esas listas sustituyen a las del juego en cada inicio.
      fr: Ajoutez aux listes de la configuration de l’appli tous ceux que vous avez autorisés ou nommés opérateurs dans le jeu. Ces listes remplacent celles du jeu à chaque démarrage.
