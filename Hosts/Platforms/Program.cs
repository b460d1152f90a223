using ActorUdp.Platforms;

return args switch
{
    ["node"] => await ClusterNode.RunAsync(),
    ["write"] => ClosedPipe.Write(),
    ["specs", var platform, .. var filters] => SpecRunner.Run(platform, filters),
    ["cluster", var platform, .. var command] => await new MixedCluster(platform, command).CheckUdpAsync(),
    ["machine", var platform, var own, var other, .. var command] =>
        await new MixedCluster(platform, command) { Machines = (own, other) }.CheckUdpAsync(),
    ["secure", var platform, .. var command] => await new MixedCluster(platform, command).CheckTcpAsync(),
    _ => throw new ArgumentException("Run ./actorudp platforms."),
};
