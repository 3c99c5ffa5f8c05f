apiVersion: hearth.dev/v1
kind: Package
metadata: { name: audiobookshelf }
spec:
  version: 2.36.0-2
  follow: "*.*.*"
  releaseNotes: >-
    The folders of audiobooks and podcasts are enough for it. If you allowed all media before, that stays until you
    remove it in the configuration.
  title: Audiobookshelf
  summary: Audiobooks and podcasts that remember your place
  description: |
    Plays audiobooks and podcasts in the browser and in apps for phones. Everybody continues where they stopped.
  notes:
    - If your media are in a directory of your own without the folders audiobooks and podcasts, allow all media instead.
  icon: audiobookshelf
  categories: [Media]
  links:
    homepage: https://www.audiobookshelf.org
    source: https://github.com/advplyr/audiobookshelf
    documentation: https://www.audiobookshelf.org/docs
  mainService: audiobookshelf
  mainPort: 80
  memory: 512Mi
  permissions:
    folders:
      - { folder: media, path: /media, access: Write, need: Optional, reason: Libraries in other folders of the media }
      - { folder: media/audiobooks, path: /media/audiobooks, access: Write, need: Recommended, reason: Your audiobooks }
      - { folder: media/podcasts, path: /media/podcasts, access: Write, need: Recommended, reason: A place for new podcast episodes }
  firstSignIn:
    visitorBecomesAdmin: true
    note: Choose the administrator's password. Your libraries belong in /media/audiobooks and /media/podcasts.
  data:
    - { path: ./config, class: State }
    - { path: ./metadata, class: State }
  translations:
    - en: Audiobooks and podcasts that remember your place
      de: Hörbücher und Podcasts, die sich deine Stelle merken
      es: Audiolibros y pódcast que recuerdan por dónde ibas
      fr: Des livres audio et des podcasts qui retiennent où vous en êtes
    - en: Plays audiobooks and podcasts in the browser and in apps for phones. Everybody continues where they stopped.
      de: Spielt Hörbücher und Podcasts im Browser und in Apps fürs Handy ab. Alle hören dort weiter, wo sie aufgehört haben.
      es: Reproduce audiolibros y pódcast en el navegador y en apps para el teléfono. Cada persona sigue donde lo dejó.
      fr: Lit les livres audio et les podcasts dans le navigateur et dans des applis pour téléphone. Chacun reprend là où il s’est arrêté.
    - en: If your media are in a directory of your own without the folders audiobooks and podcasts, allow all media instead.
      de: Liegen deine Medien in einem eigenen Verzeichnis ohne die Ordner audiobooks und podcasts, erlaube stattdessen alle Medien.
      es: Si tu contenido multimedia está en un directorio propio sin las carpetas audiobooks y podcasts, permite en su lugar todo el contenido.
      fr: Si vos médias sont dans votre propre répertoire, sans les dossiers audiobooks et podcasts, autorisez plutôt tous les médias.
    - en: Choose the administrator's password. Your libraries belong in /media/audiobooks and /media/podcasts.
      de: Wähle das Passwort des Administrators. Deine Bibliotheken gehören nach /media/audiobooks und /media/podcasts.
      es: Elige la contraseña del administrador. Tus bibliotecas van en /media/audiobooks y /media/podcasts.
      fr: Choisissez le mot de passe de l’administrateur. Vos bibliothèques vont dans /media/audiobooks et /media/podcasts.
    - en: Libraries in other folders of the media
      de: Bibliotheken in anderen Ordnern der Medien
      es: Bibliotecas en otras carpetas de Multimedia
      fr: Des bibliothèques dans d’autres dossiers des médias
    - en: Your audiobooks
      de: Deine Hörbücher
      es: Tus audiolibros
      fr: Vos livres audio
    - en: A place for new podcast episodes
      de: Ein Platz für neue Podcast-Folgen
      es: Un lugar para los nuevos episodios de pódcast
      fr: Une place pour les nouveaux épisodes de podcasts
