using ActorUdp.Configuration;
using ActorUdp.Remote.Settings;
using Akka.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace ActorUdp.Specs.Hosting;

/// <summary>
/// However settings are read, bound, copied and combined, the values in force are those that somebody has chosen.
/// </summary>
public sealed class RandomSettingsSpec
{
    private const int Draws = 150;

    private static readonly string[] _texts =
        ["shop", " padded ", "auto", "a \"b\" \\ # ${c}", "é {x}", "true", "007", "default"];

    // RandomProtectionSpec draws the protections. A key with a relation can't have any value.
    private static readonly UdpSettingKey[] _keys =
    [
        .. SettingKeys.All
            .Except(SettingRelations.All.SelectMany(relation => relation.Keys))
            .Where(key => !ProtectionKeys.All.Contains(key.Name) && !OwnSection.IsAddress(key.Name)),
    ];

    private readonly List<string> _story = [];
    private readonly Dictionary<UdpSettingKey, object> _expected = [];

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_highest_choice_is_in_force(bool isHosted)
    {
        for (var draw = 0; draw < Draws; draw++)
        {
            var seed = (int)SpecSeed.Value + draw;
            var random = new Random(seed);
            _story.Clear();
            _expected.Clear();

            // Few keys, so that the layers contradict each other.
            var keys = random.GetItems(_keys, 5).Distinct().ToArray();
            var config = isHosted ? DrawHosted(random, keys) : DrawLayers(random, keys, random.Next(1, 6));

            foreach (var defaults in (UdpSettings[])[new(), RemoteDefaults.Settings])
                AssertInForce(UdpSettings.CreateFromRoot(config, defaults, out _), defaults, seed);
        }
    }

    /// <summary>Often the default, because such a choice is the easiest to lose.</summary>
    private static object DrawValue(UdpSettingKey key, Random random)
    {
        var usual = key.ValueIn(new());
        object[] candidates = key.Property.PropertyType switch
        {
            var type when type == typeof(bool) => [true, false],
            var type when type.IsEnum => [.. Enum.GetValues(type).Cast<object>()],
            var type when type == typeof(string) => [usual, .. _texts, .. _texts.Select(text => text.PadRight(16))],
            var type when type == typeof(TextList) => [usual, new TextList(random.GetItems(_texts, 2))],
            var type when type == typeof(TimeSpan) => [usual, TimeSpan.FromMilliseconds(20), TimeSpan.FromSeconds(1.5)],
            var type when type == typeof(double) => [usual, 0.25],
            _ => [usual, 1L, 16L, 2_000L, 3L << 20],
        };
        var allowed = candidates.Where(value => !value.Equals(SettingKind.Auto) || key.Kind.IsText)
            .Where(key.Kind.IsAllowed).ToArray();
        return random.Next(3) == 0 && allowed.Contains(usual) ? usual : allowed[random.Next(allowed.Length)];
    }

    private SettingSources DrawChoices(Random random, UdpSettingKey[] keys)
    {
        var values = random.GetItems(keys, 3).Distinct().ToDictionary(key => key, key => DrawValue(key, random));
        foreach (var (key, value) in values)
            _expected[key] = value;
        return new(values);
    }

    private Config DrawReference(Random random)
    {
        var isText = random.Next(2) == 0;
        _story.Add(isText ? "a copy of akka.hocon" : "DefaultConfig()");
        return isText ? ReferenceText.Value : UdpSettings.DefaultConfig();
    }

    /// <summary>
    /// Draws the lowest layer first. Akka drops a fallback that says nothing new, so each has a key of its own.
    /// </summary>
    private Config DrawLayers(Random random, UdpSettingKey[] keys, int count)
    {
        if (count > 1)
        {
            var lowerCount = random.Next(1, count);
            var lower = DrawLayers(random, keys, lowerCount);
            var combined = DrawLayers(random, keys, count - lowerCount).WithFallback(lower);
            if (random.Next(3) > 0)
                return combined;
            _story.Add($"the last {count} were read and written back");
            return Named((UdpSettings.CreateFromRoot(combined, out _) with { }).ToConfig());
        }
        if (random.Next(4) == 0)
            return DrawReference(random);
        var choices = DrawChoices(random, keys);
        var (way, config) = choices.Draw(random);
        _story.Add($"{way}: {choices.Hocon}");
        return Named(config);

        Config Named(Config layer) => layer.WithFallback($"shop.layer{_story.Count} = on");
    }

    private Config DrawHosted(Random random, UdpSettingKey[] keys)
    {
        var builder = new AkkaConfigurationBuilder(new ServiceCollection(), "shop").WithRemoting("127.0.0.1", 0);
        for (var layers = random.Next(1, 6); layers > 0; layers--)
        {
            if (random.Next(4) == 0)
            {
                builder.AddHocon(DrawReference(random), random.Next(2) == 0 ? HoconAddMode.Prepend : HoconAddMode.Append);
                continue;
            }
            var choices = DrawChoices(random, keys);
            _story.Add($"{choices.AddTo(builder, random)}: {choices.Hocon}");
        }
        return builder.Configuration.Value;
    }

    private void AssertInForce(UdpSettings inForce, UdpSettings defaults, int seed)
    {
        foreach (var key in SettingKeys.All)
        {
            var expected = _expected.GetValueOrDefault(key) ?? key.ValueIn(defaults);
            if (!expected.Equals(key.ValueIn(inForce)))
            {
                Assert.Fail(
                    $"Seed {seed}: {key.Name} is {key.Kind.Format(key.ValueIn(inForce))}, not {key.Kind.Format(expected)}. "
                    + $"From the bottom:\n{string.Join('\n', _story)}");
            }
        }
    }
}
