using System.Runtime.CompilerServices;
using Newtonsoft.Json.Serialization;

namespace ActorUdp.Remote.Serializers;

/// <summary>The names of a type's members in messages.</summary>
internal sealed class MemberNames(JsonObjectContract contract, IEnumerable<JsonMember> members)
{
    // With the comma before and the colon after them.
    private readonly JsonName[] _names = [.. members.Select(member => member.Name)];

    /// <summary>Reads the name of the next member. Akka writes them in the order of the contract.</summary>
    /// <param name="input">The input.</param>
    /// <param name="last">The index of the last member; -1: none.</param>
    /// <returns>Its index; -1: the object ends.</returns>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int Next(JsonInput input, int last)
    {
        var next = last + 1;
        if (next < _names.Length && _names[next].Begins(input.Rest))
        {
            input.Skip(_names[next].Length);
            return next;
        }
        return input.TrySkip("}"u8) ? -1 : Search(input, last);
    }

    private int Search(JsonInput input, int last)
    {
        while (!input.TrySkip("}"u8))
        {
            var rest = input.Rest;
            for (var i = last + 1; i < _names.Length; i++)
            {
                if (_names[i].Begins(rest))
                {
                    input.Skip(_names[i].Length);
                    return i;
                }
            }

            // Other versions of the type have other members. Newtonsoft also accepts another order, and names with other capital letters.
            if (!input.TrySkip(","u8) || input.ReadString() is not { } name || name is [] or ['$', ..] || IsKnown(name))
            {
                input.Fail();
                return -1;
            }
            input.Expect(":"u8);
            input.SkipValue();
        }
        return -1;
    }

    private bool IsKnown(string name) =>
        contract.CreatorParameters.GetClosestMatchProperty(name) is not null || contract.Properties.GetClosestMatchProperty(name) is { Ignored: false };
}
