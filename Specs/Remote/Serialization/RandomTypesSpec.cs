using System.Reflection;
using System.Runtime.InteropServices;
using System.Runtime.Loader;
using System.Text;
using Akka.Serialization;

namespace ActorUdp.Specs.Remote.Json;

/// <summary>
/// Beside Akka's serializer, ours calls nothing more, changes no shared object, and drops no message. <c>ACTORUDP_SEED</c> draws
/// other types.
/// </summary>
[Trait("Category", "Slow")]
public sealed class RandomTypesSpec(DefaultFormatSpec.Shared shared) : CopyingSpec(shared)
{
    private const int Types = 80;
    private const int MessagesOfEachType = 6;

    [Fact]
    public void Drawn_types_fare_no_worse_than_with_Akka()
    {
        var code = new DrawnTypes((int)SpecSeed.Value).Draw(Types);
        var drawn = Load(code).GetType("Drawn")!;
        var improved = 0;
        foreach (var type in Enumerable.Range(0, Types))
        {
            foreach (var seed in Enumerable.Range(type * MessagesOfEachType, MessagesOfEachType))
            {
                var byAkka = Run(drawn, type, seed, Akkas.ToBinary, Akkas);
                if (byAkka.Arrived is null)
                    continue;
                Outcome[] ours = [.. Both.Select(json => Run(drawn, type, seed, message => BytesOf(json, message), json))];
                var mixed = Run(drawn, type, seed, message => BytesOf(Compiled, message), Akkas);
                var context = $"seed {SpecSeed.Value}, T{type}:\n{byAkka}\n{ours[0]}\n{ours[1]}\n{mixed}";

                Assert.True(ours[0] == ours[1], context);
                Assert.True(mixed with { Text = "" } == byAkka with { Text = "" }, context);
                Assert.True(ours[0].Calls == byAkka.Calls && ours[0].Shared == byAkka.Shared, context);
                Assert.True(ours[0].Arrived is not null && (byAkka.Arrived != byAkka.Sent || ours[0].IsSame), context);
                improved += ours[0].IsSame && !byAkka.IsSame ? 1 : 0;
            }
        }

        // Otherwise, the drawn types wouldn't reach the rules.
        Assert.InRange(improved, Types / 4, int.MaxValue);
    }

    // Newtonsoft finds types by the name of their assembly.
    private static Assembly Load(string code)
    {
        using var folder = new TempFolder();
        File.WriteAllLines(folder["references"], Directory.GetFiles(RuntimeEnvironment.GetRuntimeDirectory(), "System*.dll")
            .Where(file => !file.Contains("Native", StringComparison.Ordinal)));
        var (bytes, errors) = new Compiler(folder["references"]).Compile(isProgram: false, code);
        Assert.True(bytes is not null, errors);
        return AssemblyLoadContext.Default.LoadFromStream(new MemoryStream(bytes));
    }

    private static Outcome Run(Type drawn, int type, int seed, Func<object, byte[]> write, Serializer reader)
    {
        var calls = (List<string>)drawn.GetField("Calls")!.GetValue(null)!;
        var sharedList = (List<int>)drawn.GetField("Shared")!.GetValue(null)!;
        sharedList.Clear();
        var message = drawn.GetMethod("Create")!.Invoke(null, [type, seed])!;
        calls.Clear();
        var bytes = write(message);
        var sent = ObjectText.Of(message);

        // The receiver's process has other items.
        sharedList.Clear();
        sharedList.Add(-1);
        var arrived = TryRead(reader, bytes);
        return new(Encoding.UTF8.GetString(bytes), sent, arrived, string.Join(' ', calls), string.Join(' ', sharedList));
    }

    private sealed record Outcome(string Text, string Sent, string? Arrived, string Calls, string Shared)
    {
        public bool IsSame => Sent == Arrived;
    }
}
