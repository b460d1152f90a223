namespace ActorUdp.Specs.Remote;

// The rules within Actors/Transport.
public sealed partial class LayersSpec
{
    // The folders of Endpoints, from the bottom. The files beside them are on top.
    private static readonly string[] _endpointLayers =
        ["Node", "Threads", "Ports", "Inbound", "Admission", "Datagrams", "Outbound", "Keys", "Actors"];

    private static readonly Lazy<FileGraph> _transport = new(() => new("Transport"));

    [Fact]
    public void No_cycle_in_the_transport_has_more_than_eight_files()
    {
        var largest = _transport.Value.FindLargestCycle();

        // A link and its parts know each other, so the search must find a cycle.
        Assert.True(largest.Length is > 1 and <= LargestCycle, string.Join(", ", largest));
    }

    [Fact]
    public void A_folder_of_the_endpoints_only_uses_those_below_it() => Assert.Empty(
        from use in _transport.Value.Uses
        where EndpointLayerOf(use.Used) > EndpointLayerOf(use.File)
        select $"{use.File} uses {use.Used}");

    [Fact]
    public void No_part_of_the_transport_gets_the_object_that_has_all_parts() => Assert.Equal(
        ["UdpTransport.cs"],
        _transport.Value.Uses.Where(use => use.Used == "Endpoints/TransportCore.cs").Select(use => use.File));

    [Fact]
    public void Only_their_owners_change_the_properties_of_links() => Assert.Empty(
        from type in (Type[])[typeof(Endpoints.OutboundLink), typeof(Endpoints.InboundLink), typeof(Endpoints.SecondPath)]
        from property in type.GetProperties()
        where property.SetMethod is { IsPublic: true } setter && setter.ReturnParameter.GetRequiredCustomModifiers() is []
        select $"{type.Name}.{property.Name}");

    /// <returns>Null for a file outside of the endpoints.</returns>
    private static int? EndpointLayerOf(string file) => file.Split('/') switch
    {
        ["Endpoints", var folder, _] => _endpointLayers.Index().Single(layer => layer.Item == folder).Index,
        ["Endpoints", _] => _endpointLayers.Length,
        _ => null,
    };
}
