apiVersion: hearth.dev/v1
kind: Package
metadata: { name: minecraft }
spec:
  version: 2026.8.1-2
  follow: "*.*.*-java25"
  releaseNotes: >-
    You can name the players who may join, and the operators. If the version of the game is LATEST, enter the number
    that you play in the configuration, so that no restart converts the world.
  title: Minecraft
  summary: A world of your own for family and friends
  description: |
    A server for the Java Edition of Minecraft. In the game, choose Multiplayer and enter the address of this server.
    Unless you name the players, everybody who can reach the server and owns the game may join.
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
      title: I accept the Minecraft licence
      help: Read it at aka.ms/MinecraftEULA. The server does not start without it.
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
      title: Version of the game
      help: All players need the same version. A higher one converts the world for good, and LATEST can do so at any start.
      type: Text
      default: "26.2"
      required: true
    - name: WHITELIST
      title: Players who may join
      help: Their names in the game, with commas between them. If none was ever entered, everybody may.
      type: Text
      default: ""
    - name: OPS
      title: Players who may use commands
      help: Their names in the game, with commas between them.
      type: Text
      default: ""
    - name: GAME_MEMORY
      title: Memory for the world
      help: 1G is enough for a few players, 4G for many. The machine needs 1 GB more than this.
      type: Text
      default: 1G
  firstSignIn:
    note: In the Java Edition of the game, choose Multiplayer and enter the IP address of this server.
  data:
    - { path: ./world, class: State }
