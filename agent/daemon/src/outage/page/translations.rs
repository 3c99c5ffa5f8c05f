//! The page of an outage in the languages other than English.

use hearth_agent_client::outages::Cause;

use super::Language;

pub(super) const TRANSLATIONS: [Language; 3] = [
    Language {
        code: "de",
        words: |cause| match cause {
            Cause::DockerStopped => (
                "Docker läuft nicht",
                "Hearth und alle Apps brauchen es. Starte den Server neu: Drücke kurz seinen Einschaltknopf, warte, bis er aus ist, und schalte ihn wieder ein.",
            ),
            Cause::ServerStopped => (
                "Hearth wurde gestoppt",
                "Jemand hat es auf dem Server gestoppt. Bitte diese Person, es wieder zu starten.",
            ),
            Cause::DiskFull => (
                "Hearth kann nicht starten, weil seine Festplatte voll ist",
                "Lass den Server an. Wenn sich die freigegebenen Ordner noch öffnen, lösche große Dateien, die du nicht brauchst, und leere ihren Papierkorb.",
            ),
            Cause::ServerFailing => (
                "Hearth startet nicht",
                "Es versucht es weiter. Wenn diese Seite bleibt, zeige sie der Person, die Hearth eingerichtet hat.",
            ),
        },
        effect: "Deine Dateien werden dadurch nicht gelöscht. Die Seite öffnet sich von selbst, sobald Hearth wieder da ist.",
        commands: "Für die Person, die Hearth eingerichtet hat (auf Englisch)",
    },
    Language {
        code: "es",
        words: |cause| match cause {
            Cause::DockerStopped => (
                "Docker no está en marcha",
                "Hearth y todas las apps lo necesitan. Reinicia el servidor: pulsa brevemente su botón de encendido, espera a que se apague y vuelve a encenderlo.",
            ),
            Cause::ServerStopped => {
                ("Se detuvo Hearth", "Alguien lo detuvo en el servidor. Pídele que vuelva a iniciarlo.")
            }
            Cause::DiskFull => (
                "Hearth no puede iniciarse porque su disco está lleno",
                "Deja el servidor encendido. Si las carpetas compartidas aún se abren, borra archivos grandes que no necesites y vacía su papelera.",
            ),
            Cause::ServerFailing => (
                "Hearth no se inicia",
                "Sigue intentándolo. Si esta página no desaparece, enséñasela a la persona que instaló Hearth.",
            ),
        },
        effect: "Esto no borra tus archivos. La página se abre sola en cuanto Hearth vuelve.",
        commands: "Para la persona que instaló Hearth (en inglés)",
    },
    Language {
        code: "fr",
        words: |cause| match cause {
            Cause::DockerStopped => (
                "Docker est arrêté",
                "Hearth et toutes les applis en ont besoin. Redémarrez le serveur&nbsp;: appuyez brièvement sur son bouton, attendez qu’il s’éteigne, puis rallumez-le.",
            ),
            Cause::ServerStopped => {
                ("Hearth a été arrêté", "Quelqu’un l’a arrêté sur le serveur. Demandez-lui de le redémarrer.")
            }
            Cause::DiskFull => (
                "Hearth ne peut pas démarrer, car son disque est plein",
                "Laissez le serveur allumé. Si les dossiers partagés s’ouvrent encore, supprimez de gros fichiers inutiles et videz leur corbeille.",
            ),
            Cause::ServerFailing => (
                "Hearth ne démarre pas",
                "Il continue d’essayer. Si cette page reste affichée, montrez-la à la personne qui a installé Hearth.",
            ),
        },
        effect: "Vos fichiers ne sont pas supprimés. La page s’ouvre toute seule dès le retour de Hearth.",
        commands: "Pour la personne qui a installé Hearth (en anglais)",
    },
];
