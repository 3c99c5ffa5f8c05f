apiVersion: hearth.dev/v1
kind: Package
metadata: { name: mealie }
spec:
  version: 3.33.0
  follow: "v*.*.*"
  title: Mealie
  summary: Recipes, meal plans and shopping lists for your family
  description: |
    Imports recipes from websites and keeps them in a shared cookbook. Plan the week's meals, and turn their ingredients
    into a shopping list.
  icon: mealie
  categories: [Home]
  links:
    homepage: https://mealie.io
    source: https://github.com/mealie-recipes/mealie
    documentation: https://docs.mealie.io
  mainService: mealie
  mainPort: 9000
  memory: 1Gi
  healthDeadlineSeconds: 600
  migrationDeadlineSeconds: 3600
  permissions:
    mail: { reason: Sends invitations and password reset emails }
    lan: { need: Optional, reason: Sends notifications to a chat or email server on your network }
  secrets:
    - { name: ADMIN_PASSWORD, bytes: 9 }
  firstSignIn:
    user: admin
    password: ADMIN_PASSWORD
    note: Enter your email address in your profile, then send invitation links to the other users.
  data:
    - { path: ./data, class: State }
    - { path: ./backups, class: Files }
  translations:
    - en: Recipes, meal plans and shopping lists for your family
      de: Rezepte, Essenspläne und Einkaufslisten für die Familie
      es: Recetas, menús y listas de la compra para tu familia
      fr: Recettes, menus et listes de courses pour toute la famille
    - en: Imports recipes from websites and keeps them in a shared cookbook. Plan the week's meals, and turn their ingredients into a shopping list.
      de: Importiert Rezepte von Webseiten und sammelt sie in einem gemeinsamen Kochbuch. Plane die Mahlzeiten der Woche und mach aus den Zutaten eine Einkaufsliste.
      es: Importa recetas de sitios web y las guarda en un recetario compartido. Planifica las comidas de la semana y convierte sus ingredientes en una lista de la compra.
      fr: Importe des recettes depuis des sites web et les range dans un livre de cuisine partagé. Planifiez les repas de la semaine et transformez leurs ingrédients en liste de courses.
    - en: Sends invitations and password reset emails
      de: Verschickt Einladungen und Links zum Zurücksetzen eines Passworts
      es: Envía invitaciones y enlaces para restablecer una contraseña
      fr: Envoie des invitations et des liens pour réinitialiser un mot de passe
    - en: Sends notifications to a chat or email server on your network
      de: Sendet Benachrichtigungen an einen Chat- oder E-Mail-Server in deinem Netzwerk
      es: Envía notificaciones a un servidor de chat o de correo de tu red
      fr: Envoie des notifications à un serveur de chat ou d’e-mail de votre réseau
    - en: Enter your email address in your profile, then send invitation links to the other users.
      de: Trage deine E-Mail-Adresse in deinem Profil ein und schicke den anderen Benutzern dann Einladungslinks.
      es: Escribe tu dirección de correo en tu perfil y envía después enlaces de invitación a los demás usuarios.
      fr: Saisissez votre adresse e-mail dans votre profil, puis envoyez des liens d’invitation aux autres utilisateurs.
