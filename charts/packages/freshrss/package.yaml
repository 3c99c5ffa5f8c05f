apiVersion: hearth.dev/v1
kind: Package
metadata: { name: freshrss }
spec:
  version: 1.31.2
  follow: "*.*.*"
  title: FreshRSS
  summary: A customizable RSS reader with filters and extensions
  description: |
    Checks your feeds in the background, and sorts new articles with filters and labels. Each user has their own
    subscriptions, and mobile RSS apps can sync with it.
  notes:
    - Mobile apps sign in with a separate API password, which each user sets in their FreshRSS profile.
  icon: freshrss
  categories: [Media]
  links:
    homepage: https://freshrss.org
    source: https://github.com/FreshRSS/FreshRSS
    documentation: https://freshrss.github.io/FreshRSS/
  mainService: freshrss
  mainPort: 80
  memory: 256Mi
  healthDeadlineSeconds: 300
  permissions:
    lan: { need: Optional, reason: Fetches feeds from devices on your network }
  secrets:
    - { name: ADMIN_PASSWORD, bytes: 9 }
  firstSignIn:
    user: admin
    password: ADMIN_PASSWORD
    note: Create accounts for other users under Administration > Manage users.
  data:
    - { path: ./data, class: State }
    - { path: ./extensions, class: State }
    - { path: ./cache, class: Cache }
  translations:
    - en: A customizable RSS reader with filters and extensions
      de: Ein anpassbarer RSS-Reader mit Filtern und Erweiterungen
      es: Un lector RSS personalizable con filtros y extensiones
      fr: Un lecteur RSS personnalisable, avec filtres et extensions
    - en: Checks your feeds in the background, and sorts new articles with filters and labels. Each user has their own subscriptions, and mobile RSS apps can sync with it.
      de: Ruft deine Feeds im Hintergrund ab und sortiert neue Artikel mit Filtern und Labels. Alle haben ihre eigenen Abos, und RSS-Apps fürs Handy können sich damit synchronisieren.
      es: Consulta tus fuentes en segundo plano y ordena los artículos nuevos con filtros y etiquetas. Cada usuario tiene sus propias suscripciones, y las apps RSS del teléfono pueden sincronizarse.
      fr: Relève vos flux en arrière-plan et trie les nouveaux articles avec des filtres et des étiquettes. Chacun a ses propres abonnements, et les applis RSS pour téléphone peuvent s’y synchroniser.
    - en: Mobile apps sign in with a separate API password, which each user sets in their FreshRSS profile.
      de: Handy-Apps melden sich mit einem eigenen API-Passwort an, das jeder Benutzer in seinem FreshRSS-Profil festlegt.
      es: Las apps móviles inician sesión con una contraseña de API aparte, que cada usuario define en su perfil de FreshRSS.
      fr: Les applis mobiles se connectent avec un mot de passe API distinct, que chaque utilisateur définit dans son profil FreshRSS.
    - en: Fetches feeds from devices on your network
      de: Ruft Feeds von Geräten in deinem Netzwerk ab
      es: Descarga fuentes de dispositivos de tu red
      fr: Récupère des flux sur des appareils de votre réseau
    - en: Create accounts for other users under Administration > Manage users.
      de: Konten für andere legst du unter Administration, Benutzer verwalten an.
      es: Crea cuentas para otros usuarios en Administración, Administrar usuarios.
      fr: Créez des comptes pour les autres dans Administration, Gestion des utilisateurs.
