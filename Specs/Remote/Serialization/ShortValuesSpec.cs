using System.Text;
using ActorUdp.Json;
using ActorUdp.Remote;
using Newtonsoft.Json;

namespace ActorUdp.Specs.Remote.Json;

/// <summary>Short texts and numbers have code of their own. These specs cross its limits.</summary>
public sealed class ShortValuesSpec
{
    private const int Longest = UnescapedText.Maximum + 3;

    [Theory]
    [InlineData("")]
    [InlineData("\"")]
    [InlineData("\\")]
    [InlineData("\n")]
    [InlineData("\u007f")]
    [InlineData("é")]
    [InlineData("Ţ")]
    [InlineData("😀")]
    public void A_special_character_may_be_at_each_place_of_a_text(string special)
    {
        var texts = from length in Enumerable.Range(0, Longest)
                    from place in Enumerable.Range(0, length + 1)
                    select new string('a', length).Insert(place, special);
        foreach (var text in texts)
        {
            using var output = JsonOutput.Rent(null!, converters: null);
            output.Write(text);
            Assert.Equal(JsonConvert.ToString(text), Encoding.UTF8.GetString(output.Written));

            // The second one ends the message.
            output.Write(text);
            using var input = JsonInput.Rent(null!, output.Written, converters: null);
            Assert.Equal(text, input.ReadString());
            Assert.Equal(text, input.ReadString());
            Assert.True(input.IsAtEnd);
        }
    }

    [Fact]
    public void Members_have_Akkas_bytes_and_values_around_each_power_of_ten()
    {
        using var serializers = new SerializerPair();
        var numbers = from digits in Enumerable.Range(0, 19)
                      from distance in Enumerable.Range(-1, 3)
                      from sign in (int[])[1, -1]
                      select sign * ((long)Math.Pow(10, digits) + distance);
        Member[] members = [.. from number in numbers
                               from scale in Enumerable.Range(0, 10)
                               select new Member(
                                   number,
                                   (int)number,
                                   Scaled(number, scale),
                                   new string('x', Math.Abs((int)(number % 70)) + scale))];

        var bytes = serializers.Ours.ToBinary(members);

        Assert.Equal(Encoding.UTF8.GetString(serializers.Akkas.ToBinary(members)), Encoding.UTF8.GetString(bytes));
        Assert.Equal(members, serializers.Ours.FromBinary(bytes, null!));
    }

    [Fact]
    public void Digits_are_those_of_dotnet()
    {
        var target = new byte[32];
        for (long number = 0; number <= Digits.Limit; number += number < 20_000 ? 1 : 9_973)
            Assert.Equal($"{number}", Encoding.ASCII.GetString(target, 0, Digits.Write(number, target)));
    }

    [Fact]
    public void A_message_is_not_read_beyond_its_end()
    {
        using var serializers = new SerializerPair();
        var ours = (AkkaJsonSerializer)serializers.Ours;
        var bytes = ours.ToBinary(new Member(1, 2, 3.5m, "a text with several vectors"));
        for (var length = 1; length <= bytes.Length; length++)
        {
            var part = new ArraySegment<byte>(bytes, 0, length);
            SerializerPair.AssertSame(
                length, "a part", () => serializers.Akkas.FromBinary([.. part], null!), () => ours.Read(part), ObjectText.Of);
        }
    }

    [Theory]
    [InlineData("0", 0L)]
    [InlineData("-7", -7L)]
    [InlineData("999999999999999999", 999_999_999_999_999_999)]
    [InlineData("9223372036854775807", long.MaxValue)]
    [InlineData("9223372036854775808", null)]
    [InlineData("18446744073709551617", null)]
    [InlineData("010", null)]
    [InlineData("", null)]
    public void An_integer_is_exact_or_left_to_Newtonsoft(string text, long? expected)
    {
        using var input = JsonInput.Rent(null!, Encoding.UTF8.GetBytes($"{text},"), converters: null);

        var value = input.ReadInt64();

        Assert.Equal(expected, input.HasFailed ? null : value);
    }

    private static decimal Scaled(long number, int scale) =>
        new((int)Math.Abs(number), (int)(Math.Abs(number) >> 32), 0, number < 0, (byte)scale);

    /// <summary>Its names are shorter and longer than the eight bytes that are compared at once.</summary>
    public sealed record Member(long A, int Count, decimal PriceWithAllTaxes, string Name);
}
