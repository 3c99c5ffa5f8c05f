apiVersion: hearth.dev/v1
kind: Package
metadata: { name: calibre-web }
spec:
  version: 0.6.27
  follow: "*.*.*-ls*"
  title: Calibre-Web
  summary: Your e-books for the whole family, on every reader
  description: |
    Shows a library of the program Calibre in the browser. People search it, read books there, and download them to
    their phones and e-readers.
  notes:
    - It cannot create a library. Copy one from Calibre, with its file metadata.db, into the books folder of the media.
  icon: calibre-web
  categories: [Media]
  links:
    homepage: https://github.com/janeczku/calibre-web
    source: https://github.com/janeczku/calibre-web
    documentation: https://github.com/janeczku/calibre-web/wiki
  mainService: calibre-web
  mainPort: 8083
  memory: 512Mi
  healthDeadlineSeconds: 300
  permissions:
    folders:
      - { folder: media/books, path: /media/books, access: Write, reason: Your library of books }
  secrets:
    - { name: ADMIN_PASSWORD, bytes: 9 }
  firstSignIn:
    user: admin
    password: ADMIN_PASSWORD
    note: Enter /media/books as the location of the Calibre database.
  data:
    - { path: ./config, class: State }
  translations:
    - en: Your e-books for the whole family, on every reader
      de: Deine E-Books für die ganze Familie, auf jedem Lesegerät
      es: Tus libros electrónicos para toda la familia, en cualquier lector
      fr: Vos livres numériques pour toute la famille, sur chaque liseuse
    - en: Shows a library of the program Calibre in the browser. People search it, read books there, and download them to their phones and e-readers.
      de: Zeigt eine Bibliothek des Programms Calibre im Browser. Dort kann man suchen, Bücher lesen und sie auf Handys und E-Reader laden.
      es: Muestra en el navegador una biblioteca del programa Calibre. Allí se pueden buscar libros, leerlos y descargarlos a teléfonos y lectores.
      fr: Affiche une bibliothèque du programme Calibre dans le navigateur. On peut y chercher des livres, les lire et les télécharger sur un téléphone ou une liseuse.
    - en: It cannot create a library. Copy one from Calibre, with its file metadata.db, into the books folder of the media.
      de: Die App kann keine Bibliothek anlegen. Kopiere eine aus Calibre, samt ihrer Datei metadata.db, in den Ordner books der Medien.
      es: No puede crear una biblioteca. Copia una de Calibre, con su archivo metadata.db, en la carpeta books de Multimedia.
      fr: L’appli ne peut pas créer de bibliothèque. Copiez-en une depuis Calibre, avec son fichier metadata.db, dans le dossier books des médias.
    - en: Enter /media/books as the location of the Calibre database.
      de: Gib /media/books als Speicherort der Calibre-Datenbank ein.
      es: Indica /media/books como ubicación de la base de datos de Calibre.
      fr: Indiquez /media/books comme emplacement de la base de données Calibre.
    - en: Your library of books
      de: Deine Bibliothek
      es: Tu biblioteca de libros
      fr: Votre bibliothèque de livres
