apiVersion: hearth.dev/v1
kind: Package
metadata: { name: gitea }
spec:
  version: 1.27.2-5
  follow: "*.*.*-rootless"
  releaseNotes: >-
    People can sign in with their Hearth account, once you turn that on at the app's page. Visitors cannot register,
    unless you allow it. Existing accounts and their passwords stay as they are. On a joined machine, Gitea shows that
    machine's address for SSH. Gitea can send mail through your mail server, once you allow that in its configuration.
  title: Gitea
  summary: Your own place for code and its history
  description: |
    Hosts Git repositories with issues, reviews and releases, much like GitHub, on your own server.
  notes:
    - Undoing an update also sets aside what was pushed since then.
  icon: gitea
  categories: [Development]
  links:
    homepage: https://about.gitea.com
    source: https://github.com/go-gitea/gitea
    documentation: https://docs.gitea.com
  mainService: gitea
  mainPort: 3000
  memory: 512Mi
  oidc:
    redirects: [/user/oauth2/Hearth/callback]
  permissions:
    ports:
      - { name: ssh, containerPort: 2222, protocol: TCP, hostPort: 2222, need: Recommended, reason: Git can use SSH keys instead of passwords }
    mail: { reason: Sends links to reset a password }
  questions:
    - name: DISABLE_REGISTRATION
      title: Only the administrator creates accounts
      help: Otherwise everybody who can open Gitea may register.
      type: Boolean
      default: "true"
  secrets:
    - { name: ADMIN_PASSWORD, bytes: 9 }
    - { name: SECRET_KEY, bytes: 32 }
    - { name: HEARTH_OIDC_CLIENT_SECRET, bytes: 32 }
  firstSignIn:
    user: admin
    password: ADMIN_PASSWORD
    note: People choose "Sign in with Hearth". Create accounts for others under Site Administration.
  data:
    - { path: ./data, class: State }
    - { path: ./config, class: State }
