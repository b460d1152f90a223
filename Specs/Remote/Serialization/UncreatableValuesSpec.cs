using System.Collections;
using System.Collections.Immutable;
using System.Net;
using System.Net.Http.Headers;
using System.Net.Mail;
using System.Security.Claims;
using System.Text;
using Akka.Util;
using static ActorUdp.Specs.Remote.Json.LostValues;
using static ActorUdp.Specs.Remote.Json.MembersWithoutSettersSpec;
using Claim = System.Security.Claims.Claim;
using Cookie = System.Net.Cookie;

namespace ActorUdp.Specs.Remote.Json;

/// <summary>A value that Akka's reader can't create is carried, is already there, or is refused with its member's name.</summary>
public sealed class UncreatableValuesSpec(DefaultFormatSpec.Shared shared) : CopyingSpec(shared)
{
    [Fact]
    public void Encodings_arrive()
    {
        Encoding[] encodings = [Encoding.UTF8, new UTF8Encoding(false, true), Encoding.BigEndianUnicode, Encoding.Latin1];

        foreach (var encoding in encodings)
            CheckValue(encoding, copy => Assert.Equal(encoding, copy));
        Check(new Tools(Encoding.Unicode), copy => Assert.Equal(Encoding.Unicode, copy.Encoding));
    }

    [Fact]
    public void Comparers_of_texts_arrive()
    {
        CheckValue(StringComparer.OrdinalIgnoreCase, copy => Assert.Same(StringComparer.OrdinalIgnoreCase, copy));
        CheckValue(StringComparer.InvariantCulture, copy => Assert.Equal(StringComparer.InvariantCulture, copy));
    }

    [Fact]
    public void Classes_with_several_public_constructors_arrive()
    {
        var claim = new Claim("role", "admin", "text", "shop") { Properties = { ["a"] = "b" } };

        CheckValue(claim, copy => Assert.Equal(("admin", "shop", "b"), (copy.Value, copy.Issuer, copy.Properties["a"])));
        CheckValue(new MailAddress("a@example.com", "Ann"), copy => Assert.Equal("\"Ann\" <a@example.com>", $"{copy}"));
        CheckValue(new DnsEndPoint("example.com", 80), copy => Assert.Equal(new DnsEndPoint("example.com", 80), copy));
    }

    [Fact]
    public void An_identity_arrives_with_its_claims()
    {
        var group = new Claim("group", "admin", "text", "shop", "head office") { Properties = { ["a"] = "b" } };
        var identity = new ClaimsIdentity([new("login", "ann"), group], "cookie", "login", "group") { Actor = new("robot") };

        Check(new One<ClaimsIdentity>(identity), message =>
        {
            var copy = message.Value;
            var claim = copy.FindFirst("group")!;
            Assert.Equal(("ann", "cookie", "robot"), (copy.Name, copy.AuthenticationType, copy.Actor!.AuthenticationType));
            Assert.Equal(("shop", "head office", "b"), (claim.Issuer, claim.OriginalIssuer, claim.Properties["a"]));
            Assert.Same(copy, claim.Subject);
        });
    }

    [Fact]
    public void Collections_behind_the_getters_of_DotNet_are_filled() => Check(
        new One<CacheControlHeaderValue>(new() { NoCacheHeaders = { "a" } }),
        copy => Assert.Equal(["a"], copy.Value.NoCacheHeaders));

    [Fact]
    public void Other_state_behind_the_getters_of_DotNet_is_refused()
    {
        var staff = new Staff();
        staff.AddClaim(new("group", "admin"));
        var cookies = new CookieContainer();
        cookies.Add(new Cookie("a", "b", "/", "example.com"));

        CheckRefused(new One<CookieContainer>(cookies), "CookieContainer.Count");
        CheckRefused(new One<object>(staff), "Staff.Claims");
    }

    [Fact]
    public void Getters_of_DotNet_that_follow_from_other_members_cost_no_message()
    {
        var address = new UriBuilder("https://ann@example.com:8443/a?b#c");

        CheckValue(address, copy => Assert.Equal(address.Uri, copy.Uri));
        CheckValue(new UriBuilder(), copy => Assert.Equal("localhost", copy.Host));
        CheckValue(new Cookie("a", "b"), copy => Assert.Equal("a=b", $"{copy}"));
    }

    [Fact]
    public void Bits_bytes_and_lookups_arrive()
    {
        CheckValue(new BitArray([true, false, true]), copy => Assert.Equal([true, false, true], copy.Cast<bool>()));
        CheckValue(Akka.IO.ByteString.FromString("ab"), copy => Assert.Equal("ab", copy.ToString()));
        CheckValue(Google.Protobuf.ByteString.CopyFromUtf8("ab"), copy => Assert.Equal("ab", copy.ToStringUtf8()));
        CheckValue(Enumerable.Range(1, 3).ToLookup(number => number % 2), copy => Assert.Equal([1, 3], copy[1]));
    }

    [Fact]
    public void A_success_arrives() => CheckValue(new Try<int>(0), copy => Assert.Equal(0, copy.Get()));

    [Fact]
    public void A_failure_arrives_with_any_exception()
    {
        Exception[] causes =
        [
            new TimeoutException("a"), new AskTimeoutException("a"), new ArgumentException("a", "b"), new UsualException("a"),
            new PrefixedException("a"), new DescribingException(new("a", 1, 2)), new MarkedException(5), new CodedException(5, 6),
            new AggregateException(new UsualException("a"), new MarkedException(5)),
        ];

        foreach (var cause in causes.Select(Thrown))
        {
            CheckValue(new Status.Failure(cause, "b"), copy => Assert.Equal((Text(cause), "b"), (Text(copy.Cause), copy.State)));
            CheckValue(new Try<int>(cause), copy => Assert.Equal(Text(cause), Text(copy.Failure.Value)));
        }

        static string Text(Exception e) => $"{e.GetType()} {e.Message} {e.StackTrace} {e.Data["a"]} {e.InnerException?.Message}";
    }

    [Fact]
    public void An_exception_that_does_not_write_its_fields_keeps_its_properties() =>
        CheckValue(new MarkedException(5), copy => Assert.Equal(5, copy.Code));

    [Fact]
    public void A_failed_request_over_HTTP_keeps_its_status() => CheckValue(
        new HttpRequestException("a", inner: null, System.Net.HttpStatusCode.NotFound),
        copy => Assert.Equal(System.Net.HttpStatusCode.NotFound, copy.StatusCode));

    [Fact]
    public void Dictionaries_with_compound_keys_arrive()
    {
        var byTuple = new Dictionary<(int, string), Options> { [(0, "a")] = new() { SendsMail = false } };
        var byStruct = new Dictionary<Attempts, int> { [new() { Limit = 0 }] = 1, [new()] = 2 }.ToImmutableDictionary();

        CheckValue(byTuple, copy => Assert.Equal(ObjectText.Of(byTuple), ObjectText.Of(copy)));
        CheckValue(byStruct, copy => Assert.Equal(byStruct, copy));
        CheckAllFields(new Two<object, object>(byTuple, byTuple));
    }

    [Fact]
    public void Hidden_constructors_may_have_parameters_that_are_no_members()
    {
        CheckAllFields(new Held<Slug>(Slug.Of(" A b")));
        Check(new Held<Salted>(Salted.Of("a")), copy => Assert.Equal(("a", false), (copy.Value!.Text, copy.Value.IsValid)));
    }

    [Fact]
    public void A_view_of_an_immutable_field_arrives() => CheckAllFields(new Viewed(ImmutableList.Create(1, 2)));

    [Fact]
    public void Members_that_have_their_value_or_compute_it_cost_no_message() => Check(new Tools(), copy =>
    {
        Assert.Same(Clock.Shared, copy.Clock);
        Assert.Same(Money.Zero, copy.Price);
        Assert.True(copy.Gate.Wait(0));
    });

    [Fact]
    public void A_value_that_only_private_state_has_is_refused()
    {
        CheckRefused(new Held<Money>(Money.Of(5)), ".Value");
        CheckRefused(new Tools(Money.Of(5)), "Tools.Price");
    }

    [Fact]
    public void A_resource_that_the_receiver_lacks_is_refused() => CheckRefused(new Held<SemaphoreSlim>(new(1)), ".Value");

    private static Exception Thrown(Exception exception)
    {
        exception.Data["a"] = "b";
        return Record.Exception(void () => throw exception);
    }

    private void CheckValue<T>(T value, Action<T> check)
        where T : notnull
    {
        Check(new Held<T>(value), copy => check(copy.Value!));
        Check(new One<T>(value), copy => check(copy.Value));
        Check(new One<object>(value), copy => check((T)copy.Value));
    }

    public sealed class Staff : ClaimsIdentity;

    public sealed class UsualException : Exception
    {
        public UsualException()
        {
        }

        public UsualException(string message)
            : base(message, new IOException("inner"))
        {
        }
    }

    public sealed class PrefixedException(string message) : Exception($"Failed: {message}");

    public sealed class DescribingException(Line line) : Exception($"{line.Article} is sold out");

    [Serializable]
    public sealed class MarkedException(int code) : Exception("Failed")
    {
        public int Code => code;
    }

    public sealed class CodedException : Exception
    {
        public CodedException(int code)
            : this(code, 0)
        {
        }

        public CodedException(int code, int line)
            : base($"Code {code} in line {line}")
        {
        }
    }

    public sealed class Slug
    {
        private Slug(string title) => Text = title.Trim().Replace(' ', '-');

        public string Text { get; }

        public static Slug Of(string title) => new(title);
    }

    public sealed class Salted
    {
        private readonly Random _salt;

        private Salted(string text, int seed)
        {
            Text = text;
            _salt = new(seed);
        }

        public string Text { get; }

        public bool IsValid { get; private set; } = true;

        public int Next => _salt.Next();

        public static Salted Of(string text) => new(text, 1) { IsValid = false };
    }

    public sealed class Money
    {
        private readonly long _cents;

        private Money(long cents) => _cents = cents;

        public static Money Zero { get; } = new(0);

        public decimal Amount => _cents / 100m;

        public static Money Of(long cents) => new(cents);
    }

    public sealed class Clock
    {
        private readonly TimeSpan _offset;
        private int _calls;

        private Clock(Func<TimeSpan> offset) => _offset = offset();

        public static Clock Shared { get; } = new(() => TimeSpan.FromHours(1));

        public DateTime Now => DateTime.UtcNow + _offset;

        public int Calls => Interlocked.Increment(ref _calls);

        public string Id => $"{Guid.NewGuid()} {_offset}";
    }

    public sealed class Viewed
    {
        private readonly ImmutableList<int> _numbers = [];

        public Viewed()
        {
        }

        internal Viewed(ImmutableList<int> numbers) => _numbers = numbers;

        public int[] Numbers => _numbers.ToArray();
    }

    public sealed class Tools
    {
        private readonly long _cents = 5;

        public Tools()
        {
        }

        internal Tools(Encoding encoding) => Encoding = encoding;

        internal Tools(Money price) => Price = price;

        public Encoding Encoding { get; } = Encoding.UTF8;

        public Money Price { get; } = Money.Zero;

        public Clock Clock { get; } = Clock.Shared;

        public SemaphoreSlim Gate { get; } = new(1);

        public TimeProvider Time { get; } = TimeProvider.System;

        public Money Computed => Money.Of(_cents + Clock.Calls);
    }
}
