using System.Collections.Frozen;
using System.Collections.ObjectModel;
using System.Collections.Specialized;
using System.Text;
using Newtonsoft.Json;
using static ActorUdp.Specs.Remote.Json.LostValues;

namespace ActorUdp.Specs.Remote.Json;

/// <summary>A member without a setter gets its content, and keeps its wiring.</summary>
public sealed class MembersWithoutSettersSpec(DefaultFormatSpec.Shared shared) : CopyingSpec(shared)
{
    public interface IEvent;

    [Fact]
    public void Objects_without_a_public_constructor_arrive() => Check(
        new Held<IReadOnlyCollection<IEvent>>(new List<IEvent> { new Renamed("a") }),
        copy => Assert.Equal("a", Assert.IsType<Renamed>(Assert.Single(copy.Value!)).Name));

    [Fact]
    public void An_identifier_with_a_private_constructor_arrives()
    {
        var sent = new Command();

        Check(sent, copy => Assert.Equal(sent.Id.Value, copy.Id.Value));
    }

    [Fact]
    public void A_peer_cannot_call_a_hidden_constructor_elsewhere()
    {
        var json = Uncompiled;
        byte[] bytes = [.. json.ToBinary(new One<object>(MessageId.New())), .. "/*=*/"u8];

        Assert.Throws<JsonSerializationException>(() => json.FromBinary(bytes, null!));
    }

    [Fact]
    public void Collections_whose_type_nobody_can_name_arrive_as_ordinary_ones()
    {
        var counts = new Dictionary<string, int> { ["a"] = 1 };

        Check(new Held<IReadOnlyList<int>>([1]), copy => Assert.Equal([1], copy.Value));
        Check(new One<IReadOnlyList<int>>([1, 2]), copy => Assert.Equal([1, 2], copy.Value));
        Check(new One<IEnumerable<int>>(counts.Values.Select(count => count + 1)), copy => Assert.Equal([2], copy.Value));
        Check(new One<IEnumerable<string>>(counts.Keys), copy => Assert.Equal(["a"], copy.Value));
        Check(new One<IReadOnlyDictionary<string, int>>(counts.ToFrozenDictionary()), copy => Assert.Equal(counts, copy.Value));
    }

    [Fact]
    public void Exceptions_arrive() => Check(
        new Held<List<Exception>>([new TimeoutException("a", new IOException("b", 5))]),
        copy => Assert.True(copy.Value is [TimeoutException { Message: "a", InnerException: IOException { HResult: 5 } }]));

    [Fact]
    public void A_StringBuilder_arrives() => Check(
        new Held<StringBuilder>(new("2027-01-02T03:04:05Z")),
        copy => Assert.Equal("2027-01-02T03:04:05Z", copy.Value!.ToString()));

    [Fact]
    public void A_NameValueCollection_arrives() => Check(
        new Held<NameValueCollection>(new() { { "a", "b" }, { "a", "c" }, { "d", null } }),
        copy => Assert.Equal(("b,c", 2), (copy.Value!["a"], copy.Value.Count)));

    [Fact]
    public void Children_keep_their_parent()
    {
        var sent = new Document { Title = "a", Header = { Text = "b" }, Footer = { Text = "c" } };

        Check(sent, copy => Assert.Equal(("ab", "ac"), (copy.Header.Render(), copy.Footer.Render())));
    }

    [Fact]
    public void A_child_keeps_a_parent_whose_constructor_has_parameters() => Check(
        new Book("a") { Cover = { Text = "b" } },
        copy => Assert.Equal((copy, "b"), (copy.Cover.Book, copy.Cover.Text)));

    [Fact]
    public void Handlers_and_views_follow_the_collections()
    {
        var sent = new Wired { Observed = { 1 }, All = { 2 }, Map = { ["a"] = 1 }, Bounded = { 4 } };
        sent.Hide(3);

        Check(sent, copy =>
        {
            var changes = copy.CountChanges();
            copy.Observed.Add(9);
            copy.All.Add(9);
            copy.Map["b"] = 9;
            copy.Hide(9);

            Assert.Equal(changes + 1, copy.CountChanges());
            Assert.Equal([1, 9, 0, 2, 9, 3, 9, 4], [.. copy.Observed, .. copy.View, .. copy.Hidden, .. copy.Bounded]);
            Assert.Equal(["a", "b"], copy.Keys);
        });
    }

    [Fact]
    public void Objects_that_instances_may_share_are_replaced()
    {
        Check(
            new Sharing([7]),
            copy => Assert.Equal([7, 7, 7, 7], [.. copy.Chosen, .. copy.Cached, .. copy.View, .. copy.Wrapped]));

        Assert.Equal([1], Sharing.Common);
    }

    public sealed class Held<T>
    {
        public Held()
        {
        }

        internal Held(T value) => Value = value;

        public int Id { get; set; }

        public T? Value { get; }
    }

    public sealed class Renamed : IEvent
    {
        internal Renamed(string name) => Name = name;

        public string Name { get; }
    }

    public sealed class MessageId
    {
        private MessageId(Guid id) => Value = id;

        public Guid Value { get; }

        public static MessageId New() => new(Guid.NewGuid());
    }

    public sealed class Command
    {
        public MessageId Id { get; } = MessageId.New();
    }

    public sealed class Document
    {
        public Document()
        {
            Header = new(this);
            Footer = Footer.Of(this);
        }

        public string? Title { get; set; }

        public Header Header { get; }

        public Footer Footer { get; }
    }

    public sealed class Header(Document? document)
    {
        public string? Text { get; set; }

        public string Render() => document!.Title + Text;
    }

    /// <summary>JSON can't create it.</summary>
    public sealed class Footer
    {
        private readonly Document _document;

        private Footer(Document document) => _document = document;

        public string? Text { get; set; }

        public static Footer Of(Document document) => new(document);

        public string Render() => _document.Title + Text;
    }

    public sealed class Book
    {
        public Book(string title)
        {
            Title = title;
            Cover = new(this);
        }

        public string Title { get; }

        public Cover Cover { get; }
    }

    public sealed class Cover(Book book)
    {
        public Book Book { get; } = book;

        public string? Text { get; set; }
    }

    public sealed class Bounded(int limit) : Collection<int>
    {
        public int Limit => limit;
    }

    public sealed class Wired
    {
        private readonly List<int> _hidden = [];
        private int _changes;

        public Wired()
        {
            Observed.CollectionChanged += (_, _) => _changes++;
            View = All.AsReadOnly();
            Hidden = _hidden.AsReadOnly();
            Keys = Map.Keys;
        }

        public IReadOnlyList<int> View { get; }

        public IReadOnlyList<int> Hidden { get; }

        public IEnumerable<string> Keys { get; }

        public ObservableCollection<int> Observed { get; } = [];

        public List<int> All { get; } = [0];

        public Dictionary<string, int> Map { get; } = [];

        public Bounded Bounded { get; } = new(5);

        public int CountChanges() => _changes;

        public void Hide(int number) => _hidden.Add(number);
    }

    public sealed class Sharing
    {
        private static List<int>? _cache;

        public Sharing()
        {
            Chosen = Common.Count > 0 ? Common : [];
            Cached = _cache ??= Common.Count > 0 ? Common : [];
            View = Common.AsReadOnly();
            Wrapped = new(Common);
        }

        internal Sharing(List<int> numbers)
        {
            Chosen = Cached = numbers;
            View = numbers.AsReadOnly();
            Wrapped = new(numbers);
        }

        public static List<int> Common { get; } = [1];

        public List<int> Chosen { get; }

        public List<int> Cached { get; }

        public IReadOnlyList<int> View { get; }

        public Collection<int> Wrapped { get; }
    }
}
