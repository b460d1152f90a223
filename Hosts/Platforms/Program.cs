using ActorUdp.Platforms;

return args switch
{
    ["node"] => await ClusterNode.RunAsync(),
    ["write"] => ClosedPipe.Write(),
    ["specs", var platform, .. var filters] => SpecRunner.Run(platform, filters),
    ["cluster", var platform, .. var command] => await new MixedCluster(platform, command).CheckUdpAsync(),
    ["secure", var platform, .. var command] => await new MixedCluster(platform, command).CheckTcpAsync(),
    _ => throw new ArgumentException("Run ./actorudp platforms."),
};
