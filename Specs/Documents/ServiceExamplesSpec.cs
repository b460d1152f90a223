using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace ActorUdp.Specs.Documents;

/// <summary>The examples in the XML comments of channels, consensus and hosting compile.</summary>
public sealed class ServiceExamplesSpec
{
    private const string Surroundings = """
        global using ActorUdp;
        global using ActorUdp.Consensus;
        global using Akka.Cluster.Hosting;
        global using Akka.Hosting;
        global using Akka.Remote.Hosting;
        global using Microsoft.Extensions.DependencyInjection;
        global using Microsoft.Extensions.Hosting;
        global using static Surroundings;

        internal static class Surroundings
        {
            public static readonly Akka.Actor.ActorSystem system = null!;
            public static readonly IConsensusHandler engine = null!;
            public static readonly System.Threading.Channels.Channel<byte[]> inbox = null!;
            public static readonly CancellationToken cancellationToken = default;
        }

        internal interface OrdersEngine : IConsensusHandler;
        """;

    [Fact]
    public void The_examples_compile()
    {
        string[] packages = ["Transport", "Consensus", "Hosting"];
        var examples = packages
            .Select(package => Path.Combine(Readme.Repository, "Actors", package))
            .SelectMany(folder => Directory.GetFiles(folder, "*.cs", SearchOption.AllDirectories))
            .SelectMany(file => Regex.Matches(File.ReadAllText(file), "<example>.*?</example>", RegexOptions.Singleline))
            .SelectMany(example => XElement.Parse(example.Value.Replace("///", "", StringComparison.Ordinal)).Elements("code"))
            .Select(code => $"{{\n{code.Value}\n}}")
            .ToList();

        var compiler = new Compiler(Path.Combine(AppContext.BaseDirectory, "references.txt"));
        var (program, errors) = compiler.Compile(isProgram: true, string.Concat(examples), Surroundings);

        Assert.NotEmpty(examples);
        Assert.True(program is not null, errors);
    }
}
