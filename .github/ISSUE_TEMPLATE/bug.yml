name: Bug report
description: ActorUdp does something wrong, or does worse than DotNetty.
labels: [bug]
body:
  - type: markdown
    attributes:
      value: |
        Report a vulnerability privately instead: open the tab "Security", and choose "Report a vulnerability".
        Remove secrets, keys and the contents of your messages from what you paste here.
  - type: textarea
    id: problem
    attributes:
      label: What happened, and what did you expect?
      description: Add the steps, a small program or the seed of a failing test, if you have one.
    validations:
      required: true
  - type: dropdown
    id: dotnetty
    attributes:
      label: Does it also happen with DotNetty?
      options: [I haven't tried, It only happens with ActorUdp, It happens with both]
    validations:
      required: true
  - type: textarea
    id: versions
    attributes:
      label: Versions
      description: Those of ActorUdp, Akka.NET, .NET and the operating system. Say if nodes differ, or if some have no ActorUdp.
    validations:
      required: true
  - type: textarea
    id: network
    attributes:
      label: What lies between the nodes?
      description: For example Docker, Kubernetes, a service mesh, a VPN, NAT or a firewall. Add what `actorudp ping` prints.
  - type: textarea
    id: settings
    attributes:
      label: Settings
      description: Your sections `actor-udp`, `akka.remote` and `akka.cluster`, or the calls of Akka.Hosting.
      render: text
  - type: textarea
    id: log
    attributes:
      label: Logs of both nodes
      description: At the level INFO, from the start of each node until the problem.
      render: text
