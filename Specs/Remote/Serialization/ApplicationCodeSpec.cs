using System.Collections;
using System.Collections.Immutable;
using System.Text;
using Newtonsoft.Json;

namespace ActorUdp.Specs.Remote.Json;

/// <summary>The application's code sees the same objects as with Akka's serializer, in the same order.</summary>
public sealed class ApplicationCodeSpec(DefaultFormatSpec.Shared shared) : IClassFixture<DefaultFormatSpec.Shared>
{
    private static readonly Dictionary<string, Func<object>> _messages = new()
    {
        ["set"] = () => Items(3).ToHashSet(),
        ["immutable set"] = () => Items(1).ToImmutableHashSet(),
        ["sorted set"] = () => new SortedSet<Item>(Items(3)),
        ["immutable sorted set"] = () => Items(3).ToImmutableSortedSet(),
        ["set of objects"] = () => Items(3).ToHashSet<object>(),
        ["set of records around entities"] = () => Items(3).Select(item => new Both(item, null)).ToHashSet(),
        ["set with plain constructors"] = () => new HashSet<Key> { new(1), new(2) },
        ["set of structs"] = () => new HashSet<Id> { new() { Value = 1 }, new() { Value = 2 } },
        ["set of references"] = () => Items(3) is var items ? new Both(items, items.ToHashSet()) : 0,
        ["set with a cycle"] = Ring.Create,
        ["sets in a dictionary"] = () => new Dictionary<string, HashSet<Item>> { ["a"] = [.. Items(2)] },
        ["set that a constructor creates"] = () => new Copying(Items(3)),
        ["set of plain objects that a constructor creates"] = () => new CopyingKeys([new(1), new(2)]),
        ["sequence that a constructor copies"] = () => new Listing(new Steps()),
        ["struct with a setter"] = () => new Holder { Id = new() { Value = 1 } },
        ["struct around an entity"] = () => new BoxHolder { Box = new() { Item = new(1) } },
        ["struct after a constructor"] = () => new Named("a") { Id = new() { Value = 1 } },
        ["setter that refuses an entity"] = () => new Refusing(),
    };

    public static TheoryData<string> Messages => [.. _messages.Keys];

    [Theory]
    [MemberData(nameof(Messages))]
    public void Reading_makes_the_same_calls(string message) => CompareReading(_messages[message]());

    [Theory]
    [MemberData(nameof(Messages))]
    public void Reading_makes_the_same_calls_if_only_Newtonsoft_can_read_the_end(string message) =>
        CompareReading(new Both(_messages[message](), new Queue<int>()));

    [Fact]
    public void A_struct_that_a_message_lacks_is_neither_compared_nor_set() =>
        shared.Serializers.CompareResults(
            0, Encoding.UTF8.GetBytes($$"""{"$type":"{{typeof(Named).FullName}}, ActorUdp.Specs.Remote","Name":"a"}"""));

    [Fact]
    public void Each_entity_of_a_large_set_is_created_and_hashed_once()
    {
        var bytes = shared.Serializers.Akkas.ToBinary(Items(1_000).ToHashSet());
        Calls.Take();

        shared.Serializers.Ours.FromBinary(bytes, null!);

        Assert.Equal(2_000, Calls.Take().Split(", ").Length);
    }

    [Fact]
    public void A_constructor_that_checks_its_arguments_sees_no_incomplete_ones()
    {
        var bytes = shared.Serializers.Akkas.ToBinary(new Checking(new Item(1)));
        var thread = Environment.CurrentManagedThreadId;
        var refusals = 0;
        void Count(object? sender, System.Runtime.ExceptionServices.FirstChanceExceptionEventArgs e) =>
            refusals += Environment.CurrentManagedThreadId == thread && e.Exception is ArgumentException ? 1 : 0;

        AppDomain.CurrentDomain.FirstChanceException += Count;
        shared.Serializers.Ours.FromBinary(bytes, null!);
        AppDomain.CurrentDomain.FirstChanceException -= Count;

        Assert.Equal(0, refusals);
    }

    [Fact]
    public void Writing_creates_the_object_of_a_getter_once_if_only_Newtonsoft_can_write_the_end()
    {
        var message = new Computing();

        shared.Serializers.Ours.ToBinary(message);

        Assert.Single(message.Compared.OfType<Key>().Distinct(ReferenceEqualityComparer.Instance));
    }

    [Fact]
    public void An_object_with_a_finalizer_inside_a_constructor_is_created_once() =>
        Assert.False(ActorUdp.Json.TrivialCode.Is(typeof(Owning).GetConstructor([]), typeof(Owning)));

    private static List<Item> Items(int count) => [.. Enumerable.Range(1, count).Select(id => new Item(id))];

    private void CompareReading(object message) =>
        shared.Serializers.CompareResults(0, shared.Serializers.Akkas.ToBinary(message));

    public sealed record Both(object? First, object? Last);

    /// <summary>Compared by its ID, and equal to no other while it has none.</summary>
    public sealed class Item(long id) : IComparable<Item>
    {
        public long Id { get; } = Calls.Add("new", id);

        public override bool Equals(object? obj) => obj is Item other && Calls.Add("equals", Id) != 0 && Id == other.Id;

        public override int GetHashCode() => (int)Calls.Add("hash", Id);

        public int CompareTo(Item? other) => Calls.Add("compare", Id).CompareTo(other?.Id);
    }

    public sealed class Key(long id)
    {
        public long Id { get; } = id;

        public override bool Equals(object? obj) => obj is Key other && Calls.Add("equals", Id) == other.Id;

        public override int GetHashCode() => (int)Calls.Add("hash", Id);
    }

    public record struct Id(long Value)
    {
        public readonly bool Equals(Id other) => Calls.Add("equals", Value) != 0 && Value == other.Value;

        public override readonly int GetHashCode() => (int)Calls.Add("hash", Value);
    }

    public struct Box
    {
        public Watching? Item { get; set; }
    }

    public sealed class Watching(long id)
    {
        public long Id { get; } = Calls.Add("new", id);

        public override bool Equals(object? obj) => Calls.Add($"equals {Id}", ReferenceEquals(this, obj));

        public override int GetHashCode() => 0;
    }

    public sealed class Holder
    {
        public Id Id { get; set; }
    }

    public sealed class BoxHolder
    {
        public Box Box { get; set; }
    }

    public sealed record Named(string Name)
    {
        public Id Id { get; init; } = new(7);
    }

    public sealed class Ring
    {
        public long Id { get; set; }

        public HashSet<Ring>? Others { get; set; }

        public long Later { get; set; }

        public static Ring Create()
        {
            var ring = new Ring { Id = 1, Later = 2 };
            ring.Others = [new Ring { Id = 3, Others = [ring] }, ring];
            return ring;
        }

        public override int GetHashCode() => (int)Calls.Add($"hash {Later}", Id);
    }

    public sealed class Copying(IEnumerable<Item> items)
    {
        public IEnumerable<Item> Items { get; } = new HashSet<Item>(items);
    }

    public sealed class CopyingKeys(List<Key> keys)
    {
        private readonly HashSet<Key> _set = new(keys);

        public List<Key> Keys { get; } = keys;

        public bool Has(Key key) => _set.Contains(key);
    }

    [JsonObject]
    public sealed class Steps : IEnumerable<long>
    {
        public IEnumerator<long> GetEnumerator() => Enumerable.Repeat(Calls.Add("enumerate", 1L), 1).GetEnumerator();

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
    }

    public sealed class Listing(Steps steps)
    {
        private readonly List<long> _list = new(steps);

        public Steps Steps { get; } = steps;

        public bool Has(long step) => _list.Contains(step);
    }

    public sealed class Refusing
    {
        public Item Item { get; set => field = value.Id == 0 ? value : throw new ArgumentException("has an ID"); } = new(1);
    }

    public sealed record Checking(Item Item)
    {
        public Item Item { get; } = Item.Id != 0 ? Item : throw new ArgumentException("no ID");
    }

    public sealed class Computing
    {
        public Key Key => new(1);

        public Queue<int> Last { get; } = [];

        internal List<object?> Compared { get; } = [];

        public override bool Equals(object? obj)
        {
            Compared.Add(obj);
            return false;
        }

        public override int GetHashCode() => 0;
    }

    public sealed class Owning
    {
        internal Finalized Resource { get; } = new();
    }
}
