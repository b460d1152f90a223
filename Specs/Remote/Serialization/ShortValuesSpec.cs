using System.Text;
using ActorUdp.Remote.Serializers;
using Newtonsoft.Json;

namespace ActorUdp.Specs.Remote.Json;

/// <summary>Short texts, names and numbers have code of their own. These specs cross its limits.</summary>
public sealed class ShortValuesSpec
{
    private const int Longest = 35;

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

    [Theory]
    [InlineData(0)]
    [InlineData(Longest)]
    public void Each_byte_of_a_name_is_compared_and_none_behind_it(int following)
    {
        for (var length = 1; length < Longest; length++)
        {
            var name = new JsonName([.. Enumerable.Range(1, length).Select(letter => (byte)letter)]);
            var text = new byte[length + following];
            name.CopyTo(text);
            Assert.True(name.Begins(text));
            Assert.False(name.Begins(text.AsSpan(0, length - 1)));
            for (var place = 0; place < text.Length; place++)
            {
                text[place]++;
                Assert.Equal(place >= length, name.Begins(text));
                text[place]--;
            }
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
}
