using ActorUdp.Cli.Clusters;
using ActorUdp.Cli.Commands;

return await CommandRoot.RunAsync(
    args,
    "ActorUdp carries messages between actor systems over UDP.",
    [
        DemoCommand.Create(),
        MemberNode.CreateVerb<MemberNode>(),
        NodeCommand.Create(),
        SendCommand.Create(),
        PingCommand.Create(),
        CheckCommand.Create(),
        SecretCommand.Create(),
        CertificatesCommand.Create(),
    ]).ConfigureAwait(false);
