using System.Diagnostics;
using System.Globalization;
using System.Text;
using static ActorUdp.Specs.Remote.Json.LostValues;

namespace ActorUdp.Specs.Remote.Json;

/// <summary>The application's code has the last word, and what Akka delivers is delivered.</summary>
public sealed class LastWordSpec(DefaultFormatSpec.Shared shared) : CopyingSpec(shared)
{
    [Fact]
    public void A_message_changes_no_list_that_the_receiver_shares()
    {
        foreach (var json in Both)
        {
            Login.Table["clerk"] = new(["read", "delete"]);
            var bytes = BytesOf(json, new Login { RoleName = "clerk" });
            Login.Table["clerk"] = new(["read"]);

            json.FromBinary(bytes, null!);

            Assert.Equal(["read"], Login.Table["clerk"].Rights);
        }
    }

    [Fact]
    public void A_getter_that_selects_a_list_changes_none() => CheckAllFields(new Book { Bids = [1], Asks = [9], IsBuy = true });

    [Fact]
    public void A_lazy_member_sees_the_whole_message() =>
        Check(new Search { Text = "red shoes" }, copy => Assert.Equal(2, copy.Words.Count));

    [Fact]
    public void What_a_constructor_or_a_setter_has_limited_stays_limited()
    {
        foreach (var json in Both)
        {
            Query.Largest = 1_000;
            var bytes = BytesOf(json, new Query(1_000) { Offset = 1_000 });
            Query.Largest = 100;

            var copy = (Query)json.FromBinary(bytes, null!);

            Assert.Equal((100, 100), (copy.Size, copy.Offset));
        }
    }

    [Fact]
    public void A_peer_cannot_set_a_checked_argument_to_zero()
    {
        foreach (var json in Both)
        {
            var text = Encoding.UTF8.GetString(BytesOf(json, new Order("book") { IsOpen = false }));
            var forged = text.Replace("\"=IsOpen\"", "\"=Item\"", StringComparison.Ordinal);

            Assert.NotEqual(text, forged);
            Assert.Equal("book", ((Order)json.FromBinary(Encoding.UTF8.GetBytes(forged), null!)).Item);
        }
    }

    [Fact]
    public void A_setter_that_rounds_costs_no_message()
    {
        foreach (var percent in Enumerable.Range(1, 100))
            CheckLikeAkka(new Discount { Percent = percent });
    }

    [Fact]
    public void Neither_does_a_narrower_parameter_or_a_class_of_DotNet()
    {
        using var activity = new Activity("checkout");

        CheckAllFields(new Upload(" a.txt ", 4_096));
        Check(new Held<Activity>(activity), copy => Assert.Null(copy.Value));
        Check(new One<NumberFormatInfo>(NumberFormatInfo.InvariantInfo), copy => Assert.Equal("-", copy.Value.NegativeSign));
    }

    [Fact]
    public void A_simple_value_in_an_object_has_the_type_that_Akka_gives_it() => Check(
        new Two<object, object>(Guid.Empty, Level.High),
        copy => Assert.Equal(new Two<object, object>($"{Guid.Empty}", 1L), copy));

    [Fact]
    public void A_failure_deep_inside_is_read_once_and_not_again_at_each_level()
    {
        object message = new Counted { Number = 1 };
        for (var level = 0; level < 12; level++)
            message = level % 2 == 0 ? new One<Wrapper>(new Wrapper(new One<object>(message))) : new Memory<object>([message]);
        foreach (var json in Both)
        {
            var bytes = BytesOf(json, message);
            Counted.Creations = 0;

            json.FromBinary(bytes, null!);

            Assert.Equal(1, Counted.Creations);
        }
    }

    public union Wrapper(int, One<object>);

    public sealed record Role(List<string> Rights);

    public sealed class Login
    {
        public static Dictionary<string, Role> Table { get; } = [];

        public string RoleName { get; init; } = "";

        public List<string> Rights => Role.Rights;

        private Role Role => Table[RoleName];
    }

    public sealed class Book
    {
        public List<decimal> Bids { get; set; } = [];

        public List<decimal> Asks { get; set; } = [];

        public List<decimal> OwnSide => IsBuy ? Bids : Asks;

        public bool IsBuy { get; set; }
    }

    public sealed class Search
    {
        private readonly Lazy<List<string>> _words;

        public Search() => _words = new(() => [.. Text!.Split(' ')]);

        public List<string> Words => _words.Value;

        public string? Text { get; set; }
    }

    public sealed class Query(int size)
    {
        public static int Largest { get; set; }

        public int Size { get; } = Math.Min(size, Largest);

        public int Offset { get; set => field = Math.Min(value, Largest); }
    }

    public sealed record Order(string Item)
    {
        public string Item { get; init; } = Item ?? throw new ArgumentNullException(nameof(Item));

        public bool IsOpen { get; init; } = true;
    }

    public sealed class Discount
    {
        private double _share;

        public int Percent { get => (int)(_share * 100); set => _share = value / 100.0; }
    }

    public sealed class Upload(string name, int size)
    {
        public string Name { get; } = name.Trim();

        public long Size { get; } = size;
    }

    /// <summary>It can be written, but not read.</summary>
    public sealed class Counted
    {
        public Counted() => Creations++;

        public static int Creations { get; set; }

        public int Number { get; set => field = IsRead ? throw new InvalidOperationException() : value; }

        private bool IsRead { get; set; }

        [System.Runtime.Serialization.OnDeserializing]
        private void OnReading(System.Runtime.Serialization.StreamingContext context) => IsRead = true;
    }
}
