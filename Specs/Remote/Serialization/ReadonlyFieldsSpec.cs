using System.Collections.ObjectModel;
using System.Diagnostics;
using System.Runtime.Serialization;
using System.Text;
using ActorUdp.Remote;
using Akka.Serialization;
using Newtonsoft.Json.Serialization;
using static ActorUdp.Specs.Remote.Json.LostValues;

namespace ActorUdp.Specs.Remote.Json;

/// <summary>A member that only returns a readonly field gets its value last, if that is plain data and differs.</summary>
public sealed class ReadonlyFieldsSpec(DefaultFormatSpec.Shared shared) : CopyingSpec(shared)
{
    public interface IEvent;

    [Fact]
    public void Simple_values_arrive_exactly()
    {
        CheckAllFields(new Held<string>("2027-01-02T03:04:05Z"));
        CheckAllFields(new Held<DateTimeOffset>(new(2027, 1, 2, 3, 4, 5, TimeSpan.FromHours(2))));
        CheckAllFields(new Held<decimal?>(1.2345678901234567890123m));
        CheckAllFields(new Held<Uri>(new("https://example.com/a%20b")));
        CheckAllFields(new Held<IActorRef>(ActorRefs.Nobody));
    }

    [Fact]
    public void Objects_arrive_also_with_initial_values_and_behind_interfaces()
    {
        CheckAllFields(new Held<List<Renamed>>([new("a") { IsUrgent = false }]));
        CheckAllFields(new Held<IEvent[]>([new Renamed("a")]));
        CheckAllFields(new Held<Dictionary<string, object>>(new() { ["a"] = 1, ["b"] = new Held<int>(2) }));
    }

    [Fact]
    public void Children_keep_their_parent()
    {
        var blog = new Blog();
        blog.Posts.Add(new() { Blog = blog });

        CheckAllFields(blog);
    }

    [Fact]
    public void A_member_that_has_the_value_keeps_its_object() => Check(new Equipped(), copy =>
    {
        Assert.Same(Equipped.Constants, copy.Numbers);
        Assert.IsType<Guid>(copy.Tag);
    });

    [Fact]
    public void A_shared_object_is_replaced_and_not_changed()
    {
        Check(new Equipped([7]), copy => Assert.Equal([7], copy.Numbers));

        Assert.Equal([1], Equipped.Constants);
    }

    [Fact]
    public void A_value_with_state_that_JSON_does_not_show_stays_the_receivers() => Check(new Wired { Names = { "a" } }, copy =>
    {
        copy.Observed.Add(1);
        copy.Names.Add("b");

        Assert.True(copy.Id.IsValid() && copy.Watch.IsRunning && copy.Names.Contains("B"));
        Assert.Equal(1, copy.CountChanges());
    });

    [Fact]
    public void A_struct_does_not_get_half_of_its_state() => CheckLikeAkka(new One<Optional>(Optional.Of("a")));

    [Fact]
    public void A_value_that_its_constructor_changes_again_is_not_stored() =>
        Check(new Taxed(), copy => Assert.Equal(0.19m, copy.Rate.Value));

    [Fact]
    public void No_code_runs_for_a_value_that_Akka_skips()
    {
        var message = new Held<IEvent[]>([new Renamed("a"), new Announced()]);
        var created = Announced.Count;

        Check(message, copy => Assert.Null(copy.Value));

        Assert.Equal(created, Announced.Count);
    }

    [Fact]
    public void A_value_is_stored_after_setters_and_callbacks() => CheckAllFields(new Ticket { State = "open" });

    [Fact]
    public void A_value_with_a_reference_that_Akka_cannot_resolve_is_not_stored() =>
        Check(new Palette(), copy => Assert.Equal("black", Assert.Single(copy.Inks).Name));

    [Fact]
    public void A_value_that_the_receiver_cannot_read_does_not_cost_the_message()
    {
        foreach (var json in Both)
        {
            var text = Encoding.UTF8.GetString(BytesOf(json, new Two<Held<IEvent[]>, int>(new([new Renamed("a")]), 5)));
            var changed = text.Replace("+Renamed", "+Unknown", StringComparison.Ordinal);

            var copy = (Two<Held<IEvent[]>, int>)json.FromBinary(Encoding.UTF8.GetBytes(changed), null!);

            Assert.Equal((null, 5), (copy.First.Value, copy.Second));
        }
    }

    [Fact]
    public void Neither_does_one_in_which_Newtonsoft_loses_its_place() => Check(
        new Two<Held<WiderTypes>, Options>(new(new([], 1.5, null)), new() { SendsMail = false }),
        copy => Assert.Equal((null, false), (copy.First.Value, copy.Second.SendsMail)));

    [Fact]
    public void A_receiver_with_a_binder_stores_into_no_field()
    {
        var json = Create(usesBeforeCompiling: 0);
        json.Settings.SerializationBinder = new OwnBinder();

        var copy = Copy(json, new Two<Held<bool>, Options>(new(true), new() { SendsMail = false }));

        Assert.Equal((false, false), (copy.First.Value, copy.Second.SendsMail));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(int.MaxValue)]
    public async Task A_receiver_in_untrusted_mode_stores_into_no_field(int usesBeforeCompiling)
    {
        var system = (ExtendedActorSystem)ActorSystem.Create("untrusted", "akka { loglevel = off, remote.untrusted-mode = on }");
        var json = new AkkaJsonSerializer(system, NewtonSoftJsonSerializerSettings.Default, usesBeforeCompiling, true);

        var copy = Copy(json, new Two<Held<bool>, Held<int[]>>(new(true), new([1])));
        await system.Terminate();

        Assert.Equal((false, null), (copy.First.Value, copy.Second.Value));
    }

    public sealed record Renamed(string Name) : IEvent
    {
        public bool IsUrgent { get; init; } = true;
    }

    public sealed class Announced : IEvent
    {
        public Announced() => Count++;

        public static int Count { get; private set; }
    }

    public sealed class Blog
    {
        public ICollection<Post> Posts { get; } = new HashSet<Post>();
    }

    public sealed class Post
    {
        public Blog? Blog { get; set; }
    }

    public sealed class Equipped(List<int> numbers)
    {
        public Equipped()
            : this(Constants)
        {
        }

        public static List<int> Constants { get; } = [1];

        public List<int> Numbers { get; } = numbers;

        public object Tag { get; } = Guid.AllBitsSet;
    }

    public readonly struct RequestId(Guid value)
    {
        public bool IsValid() => value != Guid.Empty;
    }

    public readonly struct Optional
    {
        private readonly string? _text;

        private Optional(string text)
        {
            _text = text;
            HasValue = true;
        }

        public bool HasValue { get; }

        public static Optional Of(string text) => new(text);

        public int Length() => HasValue ? _text!.Length : 0;
    }

    public sealed class Wired
    {
        private int _changes;

        public Wired() => ((ObservableCollection<int>)Observed).CollectionChanged += (_, _) => _changes++;

        public RequestId Id { get; } = new(Guid.NewGuid());

        public Stopwatch Watch { get; } = Stopwatch.StartNew();

        public HashSet<string> Names { get; } = new(StringComparer.OrdinalIgnoreCase);

        public IList<int> Observed { get; } = new ObservableCollection<int>();

        public int CountChanges() => _changes;
    }

    public sealed class Percent(decimal value)
    {
        public decimal Value { get; } = value / 100m;
    }

    public sealed class Taxed
    {
        public Percent Rate { get; } = new(19);
    }

    public sealed class Ticket
    {
        public List<string> History { get; } = [];

        public string? State { get; set => History.Add(field = value!); }

        [OnDeserialized]
        private void OnRead(StreamingContext context) => History.Add("read");
    }

    public sealed class Palette
    {
        public Renamed[] Urgent => [.. Inks.Where(ink => ink.IsUrgent)];

        public List<Renamed> Inks { get; } = [new("black")];
    }

    private sealed class OwnBinder : DefaultSerializationBinder;
}
