using System.Xml.Linq;

namespace ActorUdp.Specs.Documents;

/// <summary>The manual says that ActorUdp only works with Akka.NET 1.5.</summary>
public sealed class AkkaVersionsSpec
{
    /// <summary>For NuGet, 1.6.0-beta1 is below 1.6.0.</summary>
    [Fact]
    public void No_range_admits_a_preview_of_the_next_version()
    {
        var ranges = XDocument.Load(Path.Combine(Readme.Repository, "Directory.Packages.props")).Descendants("ItemGroup")
            .Single(group => group.Elements().Any(package => package.Attribute("Include")!.Value == "Akka")).Elements();

        Assert.All(ranges, range => Assert.Matches(@"^\[1\.5\.\d+,1\.5\.\d+\]$", range.Attribute("Version")!.Value));
    }
}
