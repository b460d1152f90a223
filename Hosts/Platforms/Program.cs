using ActorUdp.Platforms;

return args switch
{
    ["node"] => await ClusterNode.RunAsync(),
    ["write"] => ClosedPipe.Write(),
    ["specs", var platform, .. var filters] => SpecRunner.Run(platform, filters),
    ["cluster", var platform, .. var command] => await MixedCluster.RunAsync(platform, command),
    ["secure", var platform, .. var command] => await SecureCluster.RunAsync(platform, command),
    _ => throw new ArgumentException("Run ./actorudp platforms."),
};
